#include "broker/server/fetch/fetch_collector.h"

#include <algorithm>
#include <numeric>
#include <ranges>
#include <utility>

#include "broker/server/fetch/tier_fetch.h"
#include "broker/server/services/request_limits.h"
#include "common/base/types/time.h"

namespace conclave::broker {

namespace {

// One step takes this many bytes from memory, and looks at this many partitions.
constexpr size_t kStepBytes = size_t{1} << 20;
constexpr size_t kStepPartitions = 256;
constexpr size_t kMaxFileReadsPerFetch = 4;
// More downloads would push each other out of the cache before the fetch has used them.
constexpr size_t kMaxLateReadsPerFetch = 8;
// With a smaller share, a fetch does not read ahead: even one batch could exceed the share.
constexpr size_t kMinShareToReadAhead = size_t{1} << 20;

size_t Remaining(size_t limit, size_t used) { return limit - std::min(limit, used); }

}  // namespace

FetchCollector::FetchCollector(const FetchContext& context, v1::FetchRequest request,
                               std::string client, size_t first, std::function<void()> on_work)
    : context_(context),
      mode_(FetchMode::Of(request)),
      client_{std::move(client)},
      max_bytes_(FetchLimit(request.max_bytes(), kDefaultFetchBytes)),
      on_work_(std::move(on_work)) {
  for (v1::FetchPartition& asked : *request.mutable_partitions()) Add(std::move(asked));
  if (changed_.empty()) return;
  std::rotate(changed_.begin(), changed_.begin() + static_cast<ptrdiff_t>(first % changed_.size()),
              changed_.end());
}

FetchCollector::~FetchCollector() {
  if (step_timer_) context_.executor.Cancel(*step_timer_);
}

void FetchCollector::OnChanged(FetchCursor& cursor) {
  if (ignores_new_records_) {
    if (!std::exchange(flags_[cursor.index()].is_ignored, true)) ignored_.push_back(cursor.index());
    return;
  }
  MarkChanged(cursor.index());
  CallOwner();
}

// Calls a copy, because the owner may destroy this object.
void FetchCollector::CallOwner() { std::function<void()>{on_work_}(); }

void FetchCollector::MarkChanged(size_t index) {
  if (!std::exchange(flags_[index].is_changed, true)) changed_.push_back(index);
}

void FetchCollector::CheckAllAgain() {
  for (size_t index = 0; index < cursors_.size(); ++index) MarkChanged(index);
}

size_t FetchCollector::Room() const {
  if (unpacked_bytes_ >= kMostDecodedBytes) return 0;
  return std::min(Remaining(max_bytes_, bytes_ + bytes_being_read_),
                  Remaining(wanted_bytes_, bytes_));
}

size_t FetchCollector::RoomForFiles() const {
  return std::min(Room(), Remaining(share_->bytes(), bytes_from_files_ + bytes_being_read_));
}

bool FetchCollector::IsFull() const {
  if (bytes_ >= std::min(max_bytes_, wanted_bytes_) || unpacked_bytes_ >= kMostDecodedBytes)
    return true;
  return bytes_ > 0 && share_ && bytes_from_files_ >= share_->bytes();
}

bool FetchCollector::IsIdle() const {
  return reading_.empty() && (IsFull() || (changed_.empty() && need_files_.empty()));
}

std::optional<size_t> FetchCollector::FirstLeftOut() const {
  if (!IsFull()) return std::nullopt;
  for (const std::deque<size_t>* queue : {&need_files_, &changed_}) {
    for (const size_t index : *queue) {
      if (cursors_[index] != nullptr && !cursors_[index]->HasResult()) return index;
    }
  }
  return std::nullopt;
}

template <class Change>
void FetchCollector::Update(FetchCursor& cursor, Change change) {
  bytes_ -= cursor.collected().bytes;
  unpacked_bytes_ -= cursor.collected().unpacked_bytes;
  bytes_being_read_ -= cursor.bytes_being_read();
  change();
  bytes_ += cursor.collected().bytes;
  unpacked_bytes_ += cursor.collected().unpacked_bytes;
  bytes_being_read_ += cursor.bytes_being_read();
  has_error_ = has_error_ || !cursor.collected().error.ok();
  has_full_partition_ = has_full_partition_ || cursor.MayHaveMore();
  if (cursor.HasResult() && !std::exchange(flags_[cursor.index()].has_result, true)) {
    with_result_.push_back(cursor.index());
  }
  if (cursor.bytes_being_read() == 0) std::erase(reading_, cursor.index());
  if (cursor.TakeHasSkipped()) MarkChanged(cursor.index());
}

void FetchCollector::ResumePostponed() {
  std::erase_if(late_, [this](size_t index) {
    return cursors_[index] == nullptr || !cursors_[index]->is_downloading();
  });
  if (late_.size() >= kMaxLateReadsPerFetch) return;
  for (const size_t index : std::exchange(postponed_, {})) {
    flags_[index].is_postponed = false;
    MarkChanged(index);
  }
}

void FetchCollector::Step() {
  FinishFileReads();
  ResumePostponed();
  // Partitions that have waited for the files get their room before the others.
  StartFileReads();
  ReadChangedPartitions();
  StartFileReads();
  ReleaseUnusedShare();
  if (!changed_.empty() && Room() > 0 && !IsFull()) ScheduleStep();
}

void FetchCollector::ReleaseUnusedShare() {
  if (reading_.empty() && need_files_.empty() && bytes_from_files_ == 0) share_.reset();
}

void FetchCollector::ReadAhead() {
  FinishFileReads();
  if (!share_ || share_->bytes() < kMinShareToReadAhead) return;
  StartFileReads();
  ReadChangedPartitions();
}

void FetchCollector::FinishFileReads() {
  for (const size_t index : std::vector<size_t>(reading_)) {
    FetchCursor& cursor = *cursors_[index];
    if (!cursor.IsFileReadDone() || bytes_ >= wanted_bytes_) continue;
    const size_t before = cursor.collected().bytes;
    const size_t room = Remaining(max_bytes_, bytes_);
    bool is_used = false;
    Update(cursor, [&] { is_used = cursor.FinishFileRead(room); });
    bytes_from_files_ += Remaining(cursor.collected().bytes, before);
    if (cursor.has_late_read()) late_.insert(index);
    if (cursor.has_late_read() || has_error_) patient_until_ = MonotonicTime();
    if (!is_used) MarkChanged(index);
    // Changes during the read have not been seen.
    if (std::exchange(flags_[index].was_changed_during_read, false)) MarkChanged(index);
    // Only an oversized batch exceeds the fetch's share of memory. The fetch then cancels its other
    // reads, because each of them may return another such batch, which no budget covers.
    if (share_ && bytes_from_files_ > share_->bytes()) return CancelFileReads();
  }
}

void FetchCollector::CancelFileReads() {
  const std::vector<size_t> cancelled = reading_;
  for (const size_t index : cancelled | std::views::reverse) {
    FetchCursor& cursor = *cursors_[index];
    Update(cursor, [&cursor] { cursor.CancelFileRead(); });
    if (!std::exchange(flags_[index].needs_files, true)) need_files_.push_front(index);
  }
}

void FetchCollector::StartFileReads() {
  while (!need_files_.empty() && reading_.size() < kMaxFileReadsPerFetch) {
    if (!share_) share_.emplace(context_.budget);
    // Discarded records must not keep the fetch from reading.
    bytes_from_files_ = std::min(bytes_from_files_, bytes_);
    const size_t room = RoomForFiles();
    if (room == 0) return;
    const size_t index = need_files_.front();
    need_files_.pop_front();
    flags_[index].needs_files = false;
    if (cursors_[index] == nullptr || cursors_[index]->bytes_being_read() > 0) continue;
    FetchCursor& cursor = *cursors_[index];
    bool must_wait = late_.size() >= kMaxLateReadsPerFetch;
    if (must_wait) Update(cursor, [&] { must_wait = cursor.NeedsDownload(); });
    if (must_wait) {
      if (!std::exchange(flags_[index].is_postponed, true)) postponed_.push_back(index);
      continue;
    }
    reading_.push_back(index);
    const MonotonicTime now = context_.executor.clock().Now();
    const Duration patience = now < patient_until_ ? TierFetch::kPatience : Duration();
    Update(cursor, [&] { cursor.StartFileRead(client_, room, patience); });
    if (cursor.is_reading_tier())
      patient_until_ = std::min(patient_until_, now + TierFetch::kTotalPatience);
  }
}

void FetchCollector::ReadChangedPartitions() {
  const size_t end_bytes = bytes_ + kStepBytes;
  for (size_t count = 0; count < kStepPartitions && bytes_ < end_bytes; ++count) {
    if (changed_.empty() || Room() == 0 || IsFull()) return;
    const size_t index = changed_.front();
    changed_.pop_front();
    Flags& flags = flags_[index];
    flags.is_changed = false;
    if (cursors_[index] == nullptr) continue;
    FetchCursor& cursor = *cursors_[index];
    if (!std::exchange(flags.is_checked, true)) checked_.push_back(index);
    const size_t room = Room();
    bool is_in_memory = true;
    Update(cursor, [&] { is_in_memory = cursor.ReadFromMemory(room); });
    flags.was_changed_during_read = cursor.bytes_being_read() > 0;
    if (is_in_memory || std::exchange(flags.needs_files, true)) continue;
    need_files_.push_back(cursor.index());
    StartFileReads();
  }
}

void FetchCollector::ScheduleStep() {
  const bool has_finished_read = std::ranges::any_of(
      reading_, [this](size_t index) { return cursors_[index]->IsFileReadDone(); });
  if (step_timer_ || (changed_.empty() && need_files_.empty() && !has_finished_read)) return;
  step_timer_ = context_.executor.PostAt(context_.executor.clock().Now(), [this] {
    step_timer_.reset();
    CallOwner();
  });
}

std::vector<size_t> FetchCollector::TakeIndexes(bool all) {
  std::vector<size_t> taken = std::exchange(with_result_, {});
  for (const size_t index : taken) {
    // The partition gets its next records after all partitions that are waiting.
    if (cursors_[index]->MayHaveMore()) MarkChanged(index);
  }
  if (all) {
    taken.resize(cursors_.size());
    std::iota(taken.begin(), taken.end(), 0);
  }
  return taken;
}

void FetchCollector::FinishResponse() {
  if (changed_.empty()) bytes_from_files_ = 0;
  ReleaseUnusedShare();
  bytes_from_files_ = 0;
  has_error_ = false;
  has_full_partition_ = false;
  patient_until_ = MonotonicTime::Never();
}

absl::Status FetchCollector::Take(bool all, fetch_methods::FetchResponse& response) {
  absl::Status first_error;
  for (const size_t index : TakeIndexes(all)) {
    FetchCursor& cursor = *cursors_[index];
    flags_[index].has_result = false;
    Update(cursor, [&] { first_error.Update(cursor.AddTo(response)); });
  }
  FinishResponse();
  return first_error;
}

void FetchCollector::Rewind(size_t index) {
  FetchCursor& cursor = *cursors_[index];
  Update(cursor, [&cursor] { cursor.Rewind(); });
  MarkChanged(index);
}

void FetchCollector::DiscardExcess() {
  size_t kept = 0;
  std::vector<size_t> discarded;
  for (const size_t index : with_result_) {
    FetchCursor& cursor = *cursors_[index];
    const size_t bytes = cursor.collected().bytes;
    if (kept == 0 || bytes <= std::min(Remaining(max_bytes_, kept), cursor.limit())) {
      kept += bytes;
      continue;
    }
    Update(cursor, [&cursor] { cursor.Rewind(); });
    flags_[index].is_changed = true;
    discarded.push_back(index);
  }
  // They go first next time. Otherwise the same partition could lose its turn again and again.
  changed_.insert(changed_.begin(), discarded.begin(), discarded.end());
}

void FetchCollector::TakeAndRewind(bool all, fetch_methods::FetchResponse& response) {
  DiscardExcess();
  std::vector<size_t> taken = TakeIndexes(all);
  for (const size_t index : std::exchange(checked_, {})) {
    flags_[index].is_checked = false;
    if (!all && !flags_[index].has_result) taken.push_back(index);
  }
  for (const size_t index : taken) {
    FetchCursor& cursor = *cursors_[index];
    flags_[index].has_result = false;
    // The response contains the error.
    Update(cursor, [&] { cursor.AddTo(response).IgnoreError(); });
    const v1::FetchPartitionResult& result = *response.message.partitions().rbegin();
    const std::pair offsets(result.high_watermark(), result.log_start_offset());
    const bool has_new_offsets = std::exchange(flags_[index].reported, offsets) != offsets;
    if (result.has_error()) flags_[index].reported = Flags().reported;
    if (result.has_error() || !response.payloads.back().empty() || !result.records().empty()) {
      Rewind(index);
    } else if (!all && !has_new_offsets) {
      response.message.mutable_partitions()->RemoveLast();
      response.payloads.pop_back();
    }
  }
  // The client may not come back soon, so the session keeps no memory for reads meanwhile.
  for (const size_t index : std::vector<size_t>(reading_)) Rewind(index);
  FinishResponse();
  share_.reset();
  ignores_new_records_ = true;
}

void FetchCollector::Resume(int32_t max_bytes) {
  max_bytes_ = FetchLimit(max_bytes, kDefaultFetchBytes);
  ignores_new_records_ = false;
  for (const size_t index : std::exchange(ignored_, {})) {
    flags_[index].is_ignored = false;
    MarkChanged(index);
  }
}

size_t FetchCollector::Add(v1::FetchPartition asked) {
  if (unused_.empty()) {
    unused_.push_back(cursors_.size());
    cursors_.emplace_back();
    flags_.emplace_back();
  }
  const size_t index = unused_.back();
  unused_.pop_back();
  FetchCursor::Owner& owner = *this;
  cursors_[index] = std::make_unique<FetchCursor>(context_, owner, std::move(asked), index, mode_);
  flags_[index].reported = Flags().reported;
  MarkChanged(index);
  return index;
}

void FetchCollector::Seek(size_t index, v1::FetchPartition asked) {
  FetchCursor& cursor = *cursors_[index];
  Update(cursor, [&] { cursor.Seek(std::move(asked)); });
  MarkChanged(index);
}

void FetchCollector::Remove(size_t index) {
  cursors_[index].reset();
  unused_.push_back(index);
}

}  // namespace conclave::broker
