#include "broker/share/unfinished_records.h"

#include <algorithm>

#include "glog/logging.h"

namespace conclave::share {

namespace {

// A record that waits for its dead letter can only be finished. Only a locked record can fail.
bool MayChange(const RecordState& from, const RecordState& to) {
  if (from.stage == Stage::kLocked) return to.stage != Stage::kLocked || to.holder == from.holder;
  if (from.stage == Stage::kArchiving || to.stage == Stage::kArchiving) return false;
  if (to.stage == Stage::kDelayed && from.stage != Stage::kDelayed) return false;
  if (to.stage != Stage::kLocked) return to.delivery_count == from.delivery_count;
  if (from.worker != kNoMember && from.worker == to.worker) return true;
  return from.stage != Stage::kDelayed && to.delivery_count == from.delivery_count + 1;
}

RetryKind KindOf(const RecordState& state) {
  return {state.failures.is_suspect(),
          state.is_last_attempt ? std::optional(state.failures.member) : std::nullopt};
}

}  // namespace

void UnfinishedRecords::Put(OffsetRange offsets, const RecordState& state) {
  if (offsets.empty()) return;
  for (const RecordRange& old : Within(offsets))
    CHECK(MayChange(old.state, state)) << "an invalid change of the record " << old.offsets.begin;
  Erase(offsets);
  MarkChanged(offsets);
  const auto before = ranges_.find(offsets.begin);
  if (before != ranges_.end() && before->second.state == state)
    offsets.begin = Remove(before).offsets.begin;
  const auto after = ranges_.upper_bound(offsets.end);
  if (after != ranges_.end() && after->second.offsets.begin == offsets.end &&
      after->second.state == state)
    offsets.end = Remove(after).offsets.end;
  Insert({offsets, state});
}

void UnfinishedRecords::Erase(OffsetRange offsets) {
  for (const RecordRange& part : Within(offsets)) {
    const RecordRange whole = Remove(ranges_.upper_bound(part.offsets.begin));
    Insert({{whole.offsets.begin, part.offsets.begin}, whole.state});
    Insert({{part.offsets.end, whole.offsets.end}, whole.state});
    MarkChanged(part.offsets);
  }
}

std::vector<RecordRange> UnfinishedRecords::Within(OffsetRange offsets) const {
  std::vector<RecordRange> found;
  for (auto next = ranges_.upper_bound(offsets.begin); next != ranges_.end(); ++next) {
    const OffsetRange part = next->second.offsets.Intersect(offsets);
    if (part.empty()) break;
    found.push_back({part, next->second.state});
  }
  return found;
}

std::optional<RecordRange> UnfinishedRecords::Find(Stage stage, Offset from) const {
  const auto found = by_stage_.upper_bound({stage, from});
  if (found == by_stage_.end() || found->first != stage) return std::nullopt;
  RecordRange range = ranges_.at(found->second);
  range.offsets.begin = std::max(range.offsets.begin, from);
  return range;
}

std::optional<RecordRange> UnfinishedRecords::FindRetry(const RetryFilter& filter,
                                                        Offset from) const {
  std::optional<Offset> first;
  for (const auto& [kind, ends] : available_) {
    const auto end = ends.upper_bound(from);
    if (end != ends.end() && (!first || *end < *first) && filter(kind)) first = *end;
  }
  if (!first) return std::nullopt;
  RecordRange range = ranges_.at(*first);
  range.offsets.begin = std::max(range.offsets.begin, from);
  return range;
}

bool UnfinishedRecords::HasRoomForKindOf(const RecordState& state) const {
  constexpr size_t kMaxKinds = 32;
  return available_.size() < kMaxKinds || available_.contains(KindOf(state));
}

std::optional<RecordRange> UnfinishedRecords::NextDue() const {
  if (by_deadline_.empty()) return std::nullopt;
  return ranges_.at(by_deadline_.begin()->second);
}

std::optional<Offset> UnfinishedRecords::first_offset() const {
  if (ranges_.empty()) return std::nullopt;
  return ranges_.begin()->second.offsets.begin;
}

int64_t UnfinishedRecords::Count(Stage stage) const {
  const auto found = stage_counts_.find(stage);
  return found == stage_counts_.end() ? 0 : found->second;
}

int64_t UnfinishedRecords::CountHeldBy(SessionId session) const {
  const auto found = held_counts_.find(session);
  return found == held_counts_.end() ? 0 : found->second;
}

void UnfinishedRecords::Insert(const RecordRange& range) {
  if (range.offsets.empty()) return;
  CHECK(ranges_.emplace(range.offsets.end, range).second);
  by_stage_.emplace(range.state.stage, range.offsets.end);
  if (range.state.deadline != MonotonicTime::Never())
    by_deadline_.emplace(range.state.deadline, range.offsets.end);
  if (range.state.stage == Stage::kAvailable)
    available_[KindOf(range.state)].insert(range.offsets.end);
  AddToCounts(range.state, range.offsets.size());
}

RecordRange UnfinishedRecords::Remove(Ranges::const_iterator position) {
  const RecordRange range = position->second;
  ranges_.erase(position);
  by_stage_.erase({range.state.stage, range.offsets.end});
  by_deadline_.erase({range.state.deadline, range.offsets.end});
  if (range.state.stage == Stage::kAvailable) {
    const auto kind = available_.find(KindOf(range.state));
    kind->second.erase(range.offsets.end);
    if (kind->second.empty()) available_.erase(kind);
  }
  AddToCounts(range.state, -range.offsets.size());
  return range;
}

void UnfinishedRecords::AddToCounts(const RecordState& state, int64_t records) {
  size_ += records;
  stage_counts_[state.stage] += records;
  if (state.stage == Stage::kLocked && (held_counts_[state.holder] += records) == 0)
    held_counts_.erase(state.holder);
}

void UnfinishedRecords::MarkChanged(OffsetRange offsets) {
  const int64_t last = (offsets.end.value() - 1) / kOffsetsPerPage;
  for (int64_t page = offsets.begin.value() / kOffsetsPerPage; page <= last; ++page)
    changed_pages_.insert(page);
}

}  // namespace conclave::share
