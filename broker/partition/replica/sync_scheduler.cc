#include "broker/partition/replica/sync_scheduler.h"

#include <algorithm>

#include "broker/log/partition_log.h"
#include "broker/partition/disk/write_failure_tracker.h"
#include "broker/partition/replica/replica.h"

namespace conclave::broker {

Offset SyncScheduler::durable_offset() const {
  return IsTruncationDurable() ? replica_.log().recoverable_offset() : Offset(0);
}

bool SyncScheduler::NeedsSync() const {
  const log::PartitionLog& log = replica_.log();
  // A failed truncation may leave nothing to sync. The replica must still wait for a sync, because
  // its records do not count as durable until then.
  const bool needed = log.NeedsSync() || !IsTruncationDurable();
  if (!needed || log.SyncInFlight() || replica_.is_truncating() || log.IsInterrupted())
    return false;
  const bool is_in_journal =
      log.synced_offset() < log.log_end() && log.recoverable_offset() >= log.log_end();
  return !is_in_journal || IsSegmentSyncWanted() || MustSyncSegments();
}

bool SyncScheduler::IsSyncDue() const {
  if (!NeedsSync()) return false;
  // The leader of a replica that catches up waits for its syncs before it sends more.
  const bool is_urgent = IsSyncUrgent() || replica_.IsCatchingUp() || IsSegmentSyncWanted();
  const MonotonicTime now = replica_.context().clock.Now();
  return now >= not_before_ && (is_urgent || now >= last_start_ + replica_.config().flush_age);
}

bool SyncScheduler::IsSegmentSyncWanted() const {
  return is_segment_sync_requested_ || replica_.log().AwaitsSegmentSync();
}

bool SyncScheduler::IsSyncUrgent() const {
  return !replica_.config().acknowledge_unsynced || MustSyncSegments();
}

bool SyncScheduler::MustSyncSegments() const {
  if (!IsTruncationDurable()) return true;
  // Records can be deleted only after they are durable.
  return std::min(replica_.trimmer().wanted_start(), replica_.log().log_end()) >
         replica_.log().synced_offset();
}

absl::StatusOr<log::LogSync> SyncScheduler::BeginSync() {
  truncations_at_start_ = truncations_;
  last_start_ = replica_.context().clock.Now();
  const bool is_urgent = IsSyncUrgent() && !replica_.IsCatchingUp();
  auto sync = replica_.log().BeginSync();
  if (!sync.ok()) {
    SyncFailed(sync.status());
    return sync;
  }
  // If the journal has requested this sync, new records of the log wait for it. So the request is
  // no reason for a low priority.
  sync->set_low_priority(!is_urgent);
  sync->set_may_use_journal(is_urgent && !IsSegmentSyncWanted() && !MustSyncSegments());
  return sync;
}

void SyncScheduler::SyncFailed(const absl::Status& why) {
  if (!replica_.log().failure().ok()) return;
  not_before_ = replica_.context().clock.Now() + kDiskRetryDelay;
  replica_.ReportWrite(WriteFailureTracker::Operation::kSync, why);
}

absl::Status SyncScheduler::FinishSync(const log::LogSync& sync, const absl::Status& result) {
  const absl::Status finished = replica_.log().FinishSync(sync, result);
  if (!sync.is_in_journal()) is_segment_sync_requested_ = false;
  if (!finished.ok()) {
    SyncFailed(finished);
    return finished;
  }
  durable_truncations_ = std::max(durable_truncations_, truncations_at_start_);
  replica_.ReportWrite(WriteFailureTracker::Operation::kSync, finished);
  replica_.trimmer().Resume();
  if (replica_.leader() != nullptr)
    replica_.leader()->Durable(durable_offset(), replica_.context().clock.Now());
  return absl::OkStatus();
}

}  // namespace conclave::broker
