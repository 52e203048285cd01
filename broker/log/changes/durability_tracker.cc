#include "broker/log/changes/durability_tracker.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::log {
namespace {

bool HasSegment(const DurabilityTracker::Segments& segments, Offset base) {
  const auto found =
      std::partition_point(segments.begin(), segments.end(),
                           [base](const auto& segment) { return segment->base_offset() < base; });
  return found != segments.end() && (*found)->base_offset() == base;
}

}  // namespace

void DurabilityTracker::Opened(Offset synced, const Segments& segments) {
  synced_ = synced;
  recoverable_ = EndOf(*segments.back());
  is_position_known_ = recoverable_.offset == synced;
  recoverable_.offset = synced;
}

void DurabilityTracker::SegmentChanged(Offset base, bool with_indexes) {
  has_changed_ = true;
  bool& indexes = dirty_[base];
  indexes = indexes || with_indexes;
}

void DurabilityTracker::Appended(const Segment& newest, const Buffer& batches) {
  // The bytes are copied first, because a running sync may read them as soon as the end has moved.
  copies_records_ =
      copies_records_ &&
      unsynced_->Add(newest.base_offset(), newest.size_bytes() - batches.size(), batches);
  if (appended_ != nullptr) appended_->Set(EndOf(newest));
}

void DurabilityTracker::SegmentsRemoved(const Segments& remaining) {
  std::erase_if(dirty_,
                [&remaining](const auto& dirty) { return !HasSegment(remaining, dirty.first); });
}

void DurabilityTracker::IgnoreRunningSync() {
  ++generation_;
  unsynced_->Clear();
  // The journal must not write the records that a running sync has read. They may be mixed with
  // records that are appended after the truncation.
  if (is_sync_void_ != nullptr) is_sync_void_->store(true);
}

void DurabilityTracker::Truncated(Offset end) {
  synced_ = std::min(synced_, end);
  if (recoverable_.offset <= end) return;
  recoverable_.offset = end;
  is_position_known_ = false;
}

void DurabilityTracker::Reset(Offset start) {
  dirty_.clear();
  is_directory_dirty_ = false;
  synced_ = start;
  recoverable_ = {start, start, 0};
  is_position_known_ = true;
}

void DurabilityTracker::AllSynced(const Segments& segments) {
  dirty_.clear();
  is_directory_dirty_ = false;
  SetSynced(EndOf(*segments.back()));
}

void DurabilityTracker::SetSynced(const LogPosition& end) {
  synced_ = std::max(synced_, end.offset);
  if (end.offset >= recoverable_.offset) {
    recoverable_ = end;
    is_position_known_ = true;
  }
  if (journal_ != nullptr) journal_->SegmentsSynced(log_, synced_);
}

std::vector<std::shared_ptr<File>> DurabilityTracker::ChangedFiles(const Segments& segments) const {
  std::vector<std::shared_ptr<File>> files;
  for (const auto& segment : segments) {
    const auto dirty = dirty_.find(segment->base_offset());
    if (dirty == dirty_.end()) continue;
    for (auto& file : segment->Files(dirty->second)) files.push_back(std::move(file));
  }
  return files;
}

LogSync DurabilityTracker::BeginSync(const Segments& segments) {
  CHECK(!sync_in_flight_) << directory_ << ": only one sync may run at a time";
  const Segment& newest = *segments.back();
  LogSync sync(fs_, directory_);
  sync.covers_ = EndOf(newest);
  sync.generation_ = generation_;
  sync.sync_directory_ = is_directory_dirty_;
  sync.segments_.assign(dirty_.begin(), dirty_.end());
  sync.files_ = ChangedFiles(segments);
  appended_.reset();
  if (dirty_.contains(newest.base_offset())) {
    appended_ = std::make_shared<LogEndDuringSync>(sync.covers_);
    sync.appended_ = appended_;
  }
  // The journal can have the new records only if it or the synced segments have everything before
  // them, and only from one segment.
  const bool is_at_start = recoverable_.offset == newest.base_offset();
  const bool is_in_newest = is_position_known_ && recoverable_.segment == newest.base_offset();
  if (journal_ != nullptr && (is_at_start || is_in_newest)) {
    sync.journal_ = journal_;
    sync.log_ = log_;
    sync.newest_ = newest.Files(/*with_indexes=*/false).front();
    sync.new_from_ = is_at_start ? 0 : recoverable_.byte;
    sync.unsynced_ = unsynced_;
    sync.is_void_ = is_sync_void_ = std::make_shared<std::atomic<bool>>(false);
  }
  dirty_.clear();
  is_directory_dirty_ = false;
  sync_in_flight_ = true;
  return sync;
}

void DurabilityTracker::RestoreChanges(const LogSync& sync, const Segments& segments) {
  for (const auto& [base, with_indexes] : sync.segments_) {
    if (HasSegment(segments, base)) SegmentChanged(base, with_indexes);
  }
  is_directory_dirty_ = is_directory_dirty_ || sync.sync_directory_;
}

absl::Status DurabilityTracker::FinishSync(const LogSync& sync, const absl::Status& result,
                                           const Segments& segments) {
  CHECK(sync_in_flight_);
  sync_in_flight_ = false;
  is_sync_void_.reset();
  copies_records_ = sync.is_in_journal_;
  if (!copies_records_) unsynced_->Clear();
  // OUT_OF_RESOURCES means that the directory could not be opened, so its sync was not attempted.
  const bool tried = ErrorCodeOf(result) != v1::OUT_OF_RESOURCES;
  if (!result.ok() && tried) {
    failure_ = result;
    return result;
  }
  // If the log was truncated while the sync was running, its files need another sync.
  const bool counts = tried && sync.generation_ == generation_;
  if (!counts || sync.is_in_journal_) RestoreChanges(sync, segments);
  if (!counts) return result;
  if (sync.is_in_journal_) {
    recoverable_ = sync.covers_;
    is_position_known_ = true;
    return absl::OkStatus();
  }
  SetSynced(sync.covers_);
  if (appended_ != nullptr && synced_ == segments.back()->next_offset()) {
    // The sync has covered everything that was appended before it began. Only index files may still
    // need one.
    const auto dirty = dirty_.find(segments.back()->base_offset());
    if (dirty != dirty_.end() && !dirty->second) dirty_.erase(dirty);
  }
  return absl::OkStatus();
}

}  // namespace conclave::log
