#include "broker/log/segments/segment.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "broker/log/segments/segment_index.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/deletion_reason.h"

namespace conclave::log {
namespace {

constexpr char kLogSuffix[] = ".log";
constexpr size_t kNameDigits = 20;

// A segment reserves as much disk space as it already uses, within these limits
// (docs/decisions/0015).
constexpr uint64_t kMinReserve = 1 << 20;
constexpr uint64_t kMaxReserve = 8 << 20;

// This many consumers of one segment can continue without a search in the index.
constexpr size_t kKnownBatches = 4;

}  // namespace

std::string SegmentPath(const std::string& directory, Offset base, const char* suffix) {
  return JoinPath(directory, absl::StrFormat("%020d%s", base.value(), suffix));
}

std::optional<Offset> ParseSegmentName(const std::string& name) {
  if (name.size() != kNameDigits + 4 || name.substr(kNameDigits) != kLogSuffix) {
    return std::nullopt;
  }
  int64_t base = 0;
  for (size_t i = 0; i < kNameDigits; ++i) {
    if (name[i] < '0' || name[i] > '9') return std::nullopt;
    if (__builtin_mul_overflow(base, int64_t{10}, &base) ||
        __builtin_add_overflow(base, int64_t{name[i] - '0'}, &base)) {
      return std::nullopt;
    }
  }
  return Offset(base);
}

absl::Status Segment::OpenFiles(FileSystem& fs, FileSystem::OpenMode log_mode) {
  ASSIGN_OR_RETURN(auto log, fs.Open(PathOf(kLogSuffix), log_mode));
  log_ = std::move(log);
  ASSIGN_OR_RETURN(auto index, IndexFile::Open(fs, PathOf(".index"), kIndexEntryBytes));
  index_.emplace(std::move(*index));
  ASSIGN_OR_RETURN(auto time_index,
                   IndexFile::Open(fs, PathOf(".timeindex"), kTimeIndexEntryBytes));
  time_index_.emplace(std::move(*time_index));
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<Segment>> Segment::Create(FileSystem& fs,
                                                         const std::string& directory, Offset base,
                                                         int64_t index_interval_bytes,
                                                         const char* name_suffix) {
  std::unique_ptr<Segment> segment(new Segment(directory, base, index_interval_bytes));
  segment->name_suffix_ = name_suffix;
  absl::Status status = segment->OpenFiles(fs, FileSystem::OpenMode::kCreateNew);
  // An earlier segment with this name may have left index files behind.
  if (status.ok()) status = segment->ClearIndexes();
  if (status.ok()) return segment;
  // Remove the file, so that a later attempt finds the name free.
  if (segment->log_ != nullptr) status.Update(segment->Remove(fs));
  return status;
}

absl::StatusOr<std::unique_ptr<Segment>> Segment::Open(FileSystem& fs, const std::string& directory,
                                                       Offset base, int64_t index_interval_bytes) {
  std::unique_ptr<Segment> segment(new Segment(directory, base, index_interval_bytes));
  RETURN_IF_ERROR(segment->OpenFiles(fs, FileSystem::OpenMode::kExisting));
  const auto found = segment->FindEnd();
  if (!found.ok() && !IsReadFailure(found.status())) return found.status();
  if (!found.ok() || !*found) {
    RETURN_IF_ERROR(segment->RebuildIndexes());
  }
  return segment;
}

absl::StatusOr<std::unique_ptr<Segment>> Segment::OpenToRecover(FileSystem& fs,
                                                                const std::string& directory,
                                                                Offset base,
                                                                int64_t index_interval_bytes) {
  std::unique_ptr<Segment> segment(new Segment(directory, base, index_interval_bytes));
  RETURN_IF_ERROR(segment->OpenFiles(fs, FileSystem::OpenMode::kExisting));
  segment->unsound_ = "the segment has not been recovered yet";
  return segment;
}

absl::Status Segment::ClearIndexes() {
  next_offset_ = base_offset_;
  last_epoch_ = LeaderEpoch(-1);
  first_timestamp_.reset();
  max_timestamp_.reset();
  last_time_entry_.reset();
  bytes_since_entry_ = 0;
  unsound_.clear();
  RETURN_IF_ERROR(index_->TruncateTo(0));
  return time_index_->TruncateTo(0);
}

absl::Status Segment::RebuildIndexes() {
  if (!empty()) LOG(INFO) << "indexes of " << path() << " are rebuilt";
  RETURN_IF_ERROR(ClearIndexes());
  BatchScanner scanner(*log_, 0, log_->size(), BatchScanner::Depth::kHeaders);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) break;
    if (batch->header.base_offset != next_offset_) {
      unsound_ =
          absl::StrCat("at byte ", batch->position, ": offset ", batch->header.base_offset.value(),
                       " was found, but offset ", next_offset_.value(), " was expected");
      return FlushIndexes();
    }
    AddBatch(batch->position, batch->header);
  }
  if (!scanner.stop_reason().empty()) {
    unsound_ = absl::StrCat("at byte ", scanner.position(), ": ", scanner.stop_reason());
  }
  return FlushIndexes();
}

absl::StatusOr<bool> Segment::WalkTail() {
  uint64_t start = 0;
  Offset expected_last(-1);
  if (index_->count() > 0) {
    ASSIGN_OR_RETURN(const auto bytes, index_->View().Entry(index_->count() - 1));
    const IndexEntry entry = ParseIndexEntry(bytes);
    if (entry.position <= 0 || entry.relative_offset < 0) return false;
    start = static_cast<uint64_t>(entry.position);
    expected_last = base_offset_ + entry.relative_offset;
    if (start >= log_->size()) return false;
  }
  bytes_since_entry_ = 0;
  bool first = true;
  BatchScanner scanner(*log_, start, log_->size(), BatchScanner::Depth::kHeaders);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) break;
    const BatchHeader& header = batch->header;
    if (first && start > 0) {
      if (header.last_offset() != expected_last) return false;
    } else if (header.base_offset != next_offset_ || bytes_since_entry_ > index_interval_bytes_) {
      // A batch is out of order or an index entry is missing. Reading the whole file will show
      // which.
      return false;
    }
    first = false;
    UpdateSummary(header);
    bytes_since_entry_ += header.size_bytes();
  }
  return scanner.stop_reason().empty();
}

absl::StatusOr<bool> Segment::FindEnd() {
  if (empty()) return index_->count() == 0 && time_index_->count() == 0;
  if (time_index_->count() == 0) return false;
  BatchScanner scanner(*log_, 0, log_->size(), BatchScanner::Depth::kHeaders);
  ASSIGN_OR_RETURN(const auto first, scanner.Next());
  if (!first || first->header.base_offset != base_offset_) return false;
  first_timestamp_ = first->header.max_timestamp_ms;
  RETURN_IF_ERROR(LoadMaxTimestamp());
  const auto walked = WalkTail();
  if (!walked.ok() || !*walked) return walked;
  return IsLastTimeEntryValid();
}

absl::Status Segment::LoadMaxTimestamp() {
  max_timestamp_.reset();
  last_time_entry_.reset();
  if (time_index_->count() == 0) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto bytes, time_index_->View().Entry(time_index_->count() - 1));
  const TimeIndexEntry entry = ParseTimeIndexEntry(bytes);
  last_time_entry_ = max_timestamp_ = entry.timestamp_ms;
  max_timestamp_offset_ = base_offset_ + entry.relative_offset;
  return absl::OkStatus();
}

absl::StatusOr<bool> Segment::IsLastTimeEntryValid() {
  if (max_timestamp_ != last_time_entry_) return false;
  if (max_timestamp_offset_ < base_offset_ || max_timestamp_offset_ >= next_offset_) return false;
  ASSIGN_OR_RETURN(const auto position, View(base_offset_).TryLookup(max_timestamp_offset_));
  if (!position) return false;
  BatchScanner scanner(*log_, *position, log_->size(), BatchScanner::Depth::kHeaders);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) return false;
    const BatchHeader& header = batch->header;
    if (header.last_offset() < max_timestamp_offset_) continue;
    return header.last_offset() == max_timestamp_offset_ &&
           header.max_timestamp_ms == *last_time_entry_;
  }
}

absl::StatusOr<uint64_t> Segment::Recover(
    Offset recovery_point, Offset end_missing, LeaderEpoch epoch_before,
    const std::function<void(uint64_t bytes)>& progress,
    const std::function<absl::Status(const Tail&)>& before_cut) {
  RETURN_IF_ERROR(ClearIndexes());
  LeaderEpoch epoch = epoch_before;
  std::string why;
  uint64_t good = 0;
  uint64_t known_durable = 0;
  BatchScanner scanner(*log_, 0, log_->size(), BatchScanner::Depth::kWhole);
  for (;;) {
    ASSIGN_OR_RETURN(const auto batch, scanner.Next());
    if (!batch) break;
    const BatchHeader& header = batch->header;
    if (header.base_offset != next_offset_) {
      why = absl::StrCat("offset ", header.base_offset.value(), " was found, but offset ",
                         next_offset_.value(), " was expected");
      break;
    }
    if (header.leader_epoch < epoch) {
      why = absl::StrCat("leader epoch ", header.leader_epoch.value(), " follows ", epoch.value());
      break;
    }
    epoch = header.leader_epoch;
    AddBatch(batch->position, header);
    good = scanner.position();
    if (next_offset_ <= recovery_point) known_durable = good;
    progress(good);
  }
  const bool unfinished = why.empty() && scanner.unfinished();
  const bool unreadable = why.empty() && scanner.unreadable();
  if (why.empty()) why = scanner.stop_reason();
  if (next_offset_ < recovery_point) {
    if (why.empty()) why = "the file ends before the recovery point";
    return DamageError({path(), good, next_offset_, end_missing, why});
  }
  const uint64_t cut = log_->size() - good;
  if (cut > 0) {
    RETURN_IF_ERROR(before_cut({good, why, unfinished, unreadable}));
    LOG(WARNING) << path() << ": removed " << cut << " bytes from byte " << good << " (offset "
                 << next_offset_.value() << ") on, which are after the recovery point: " << why
                 << " (reason: " << DeletionReason::kTornWrite << ")";
    RETURN_IF_ERROR(log_->Truncate(good));
    // Sync the truncation before anything is appended. Otherwise a power loss could restore the
    // removed bytes below records that have become durable since.
    RETURN_IF_ERROR(log_->Sync());
  }
  // The bytes that were read may exist only in memory, because the last sync of the previous
  // process may have failed.
  RETURN_IF_ERROR(log_->Rewrite(known_durable));
  RETURN_IF_ERROR(FlushIndexes());
  // Release the disk space that the previous process has reserved.
  log_->ReleaseReserved();
  return cut;
}

bool Segment::HasRoomFor(const BatchHeader& header, size_t bytes) const {
  return size_bytes() + bytes <= static_cast<uint64_t>(kMaxSegmentBytes) &&
         header.last_offset() - base_offset_ <= INT32_MAX;
}

void Segment::Reserve(size_t bytes) {
  const uint64_t size = log_->size();
  if (size < kMinReserve || size + bytes <= reserved_end_) return;
  const uint64_t more = std::min(size / kMinReserve * kMinReserve, kMaxReserve) + bytes;
  log_->Reserve(more);
  reserved_end_ = size + more;
}

void Segment::ReleaseReserved() {
  if (const std::shared_ptr<File> file = TakeReservedSpace()) file->ReleaseReserved();
}

absl::Status Segment::Append(const Buffer& bytes, std::span<const BatchHeader> headers) {
  uint64_t position = log_->size();
  Reserve(bytes.size());
  const absl::Status appended = log_->Append(bytes);
  if (absl::IsNotFound(appended)) return RemovedSegmentError(path(), base_offset_, next_offset_);
  RETURN_IF_ERROR(appended);
  for (const BatchHeader& header : headers) {
    AddBatch(position, header);
    position += static_cast<uint64_t>(header.size_bytes());
  }
  DCHECK_EQ(position, log_->size());
  return absl::OkStatus();
}

void Segment::UpdateSummary(const BatchHeader& header) {
  next_offset_ = header.next_offset();
  last_epoch_ = header.leader_epoch;
  if (!first_timestamp_) first_timestamp_ = header.max_timestamp_ms;
  if (!max_timestamp_ || header.max_timestamp_ms > *max_timestamp_) {
    max_timestamp_ = header.max_timestamp_ms;
    max_timestamp_offset_ = header.last_offset();
  }
}

// Follows the rule of Kafka's LogSegment.append: a batch gets an index entry if more than
// `index_interval_bytes_` were appended since the last entry.
void Segment::AddBatch(uint64_t position, const BatchHeader& header) {
  UpdateSummary(header);
  if (bytes_since_entry_ > index_interval_bytes_) {
    index_->Append(MakeIndexEntry({static_cast<int32_t>(header.last_offset() - base_offset_),
                                   static_cast<int32_t>(position)}));
    AppendTimeEntry();
    bytes_since_entry_ = 0;
  }
  bytes_since_entry_ += header.size_bytes();
}

void Segment::AppendTimeEntry() {
  if (!max_timestamp_ || (last_time_entry_ && *max_timestamp_ <= *last_time_entry_)) return;
  time_index_->Append(MakeTimeIndexEntry(
      {*max_timestamp_, static_cast<int32_t>(max_timestamp_offset_ - base_offset_)}));
  last_time_entry_ = max_timestamp_;
}

absl::Status Segment::FlushIndexes() {
  AppendTimeEntry();
  for (IndexFile* index : {&*index_, &*time_index_}) {
    const absl::Status flushed = index->Flush();
    // Indexes are only hints. If the disk is full, the entries stay in memory. If they are lost,
    // the next start reads more of the log.
    if (!flushed.ok() && ErrorCodeOf(flushed) != v1::OUT_OF_RESOURCES) return flushed;
  }
  return absl::OkStatus();
}

SegmentView Segment::View(Offset from) const {
  std::optional<ScannedBatch> known;
  for (const ScannedBatch& batch : known_batches_) {
    if (batch.header.base_offset == from) known = batch;
  }
  return SegmentView({log_, log_->size(), base_offset_, next_offset_, index_->View(),
                      time_index_->View(), index_interval_bytes_, index_repairs_, known,
                      max_timestamp_ms().value_or(-1)});
}

bool Segment::FinishRead(const SegmentView& view) {
  if (view.following_batch()) {
    if (known_batches_.size() == kKnownBatches) known_batches_.erase(known_batches_.begin());
    known_batches_.push_back(*view.following_batch());
  }
  return view.found_wrong_index() && view.index_repairs() == index_repairs_;
}

// Rebuilds the indexes after a wrong entry. Either the entry or the batch is damaged. The other
// members keep their values, because a rebuild that stops at a damaged batch would not see the
// batches after it.
absl::Status Segment::RepairIndexes() {
  LOG(WARNING) << "an index of " << path() << " has a wrong entry";
  ++index_repairs_;
  const Offset next = next_offset_;
  const LeaderEpoch epoch = last_epoch_;
  const auto timestamp = max_timestamp_;
  const Offset timestamp_offset = max_timestamp_offset_;
  absl::Status status = RebuildIndexes();
  unsound_.clear();
  next_offset_ = next;
  last_epoch_ = epoch;
  max_timestamp_ = timestamp;
  max_timestamp_offset_ = timestamp_offset;
  return status;
}

absl::StatusOr<std::optional<ScannedBatch>> Segment::Find(Offset offset) {
  SegmentView view = View(offset);
  auto batch = view.Find(offset);
  if (FinishRead(view)) {
    RETURN_IF_ERROR(RepairIndexes());
  }
  return batch;
}

absl::Status Segment::VisitBatchOf(Offset offset,
                                   const std::function<void(const BatchHeader&)>& visit) {
  ASSIGN_OR_RETURN(const auto batch, Find(offset));
  if (batch) visit(batch->header);
  return absl::OkStatus();
}

absl::Status Segment::VisitHeaders(Offset from,
                                   const std::function<void(const BatchHeader&)>& visit) {
  SegmentView view = View(from);
  absl::Status status = view.VisitHeaders(from, visit);
  if (FinishRead(view)) status.Update(RepairIndexes());
  return status;
}

absl::Status Segment::TruncateTo(Offset offset) {
  if (offset >= next_offset_) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto batch, Find(offset));
  // An earlier attempt has already truncated the log file, but perhaps not the indexes.
  if (!batch) return RebuildIndexes();
  const uint64_t position = batch->position;
  const Offset end = batch->header.base_offset;
  known_batches_.clear();
  RETURN_IF_ERROR(log_->Truncate(position));
  reserved_end_ = 0;
  const auto truncated = TruncateIndexes(position, end);
  if (!truncated.ok() && !IsReadFailure(truncated.status())) return truncated.status();
  return truncated.ok() && *truncated ? absl::OkStatus() : RebuildIndexes();
}

absl::StatusOr<bool> Segment::TruncateIndexes(uint64_t position, Offset end) {
  const auto last = index_->View().LastWhere([&](std::string_view bytes) {
    return ParseIndexEntry(bytes).position < static_cast<int64_t>(position);
  });
  if (!last.ok()) return last.status();
  RETURN_IF_ERROR(index_->TruncateTo(*last ? **last + 1 : 0));
  const auto last_time = time_index_->View().LastWhere([&](std::string_view bytes) {
    return base_offset_ + ParseTimeIndexEntry(bytes).relative_offset < end;
  });
  if (!last_time.ok()) return last_time.status();
  RETURN_IF_ERROR(time_index_->TruncateTo(*last_time ? **last_time + 1 : 0));
  if (empty()) return false;
  next_offset_ = base_offset_;
  RETURN_IF_ERROR(LoadMaxTimestamp());
  ASSIGN_OR_RETURN(const auto walked, WalkTail());
  return walked && next_offset_ == end;
}

std::vector<std::shared_ptr<File>> Segment::Files(bool with_indexes) const {
  if (!with_indexes) return {log_};
  return {log_, index_->file(), time_index_->file()};
}

absl::Status Segment::Remove(FileSystem& fs) {
  for (const char* suffix : {kLogSuffix, ".index", ".timeindex"}) {
    const absl::Status status = fs.RemoveFile(PathOf(suffix));
    if (!status.ok() && !absl::IsNotFound(status)) return status;
  }
  return absl::OkStatus();
}

}  // namespace conclave::log
