#include "broker/partition/replica/file_change_planner.h"

#include <cstddef>
#include <utility>

#include "broker/log/partition_log.h"
#include "broker/partition/disk/write_failure_tracker.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica/sync_scheduler.h"
#include "common/base/error/error.h"
#include "glog/logging.h"

namespace conclave::broker {

bool FileChangePlanner::TryQueue(Lane lane) {
  return IsNeeded(lane) && !std::exchange(is_queued_[static_cast<size_t>(lane)], true);
}

std::optional<log::FileChange> FileChangePlanner::Begin(Lane lane) {
  is_queued_[static_cast<size_t>(lane)] = false;
  if (!IsNeeded(lane)) return std::nullopt;
  log::PartitionLog& log = replica_.log();
  std::optional<log::FileChange> change =
      replica_.is_truncating()
          ? replica_.truncation()->BeginStep(replica_.id(), log, replica_.context().set_aside)
      : lane == Lane::kAppends ? log.BeginForAppends()
                               : log.BeginMaintenance();
  if (!change) return std::nullopt;
  change->Then([this, kind = change->kind(), what = change->what()](const absl::Status& result) {
    Finished(kind, what, result);
    return result;
  });
  return change;
}

bool FileChangePlanner::IsNeeded(Lane lane) const {
  if (replica_.is_truncating())
    return lane == Lane::kRemovals && !replica_.truncation()->is_running();
  if (lane == Lane::kAppends) return !replica_.appender().waiting().empty();
  if (!replica_.log().NeedsMaintenance() || IsPostponed()) return false;
  return (lane == Lane::kRemovals) ==
         (replica_.log().IsLogStartDue() || replica_.log().IsInterrupted());
}

bool FileChangePlanner::IsPostponed() const {
  return replica_.log().NeedsMaintenance() && replica_.context().clock.Now() < next_maintenance_at_;
}

void FileChangePlanner::Finished(log::FileChange::Kind kind, const char* what,
                                 const absl::Status& result) {
  if (replica_.is_truncating() && replica_.truncation()->is_running()) {
    if (replica_.truncation()->FinishStep(result)) replica_.FinishTruncation(result);
  } else if (!result.ok()) {
    Failed(kind, what, result);
  } else if (kind == log::FileChange::Kind::kLogStart) {
    LOG(INFO) << replica_.name() << ": the log start offset moved to " << replica_.log().log_start()
              << " (reason: " << replica_.trimmer().reason() << ")";
  }
  if (kind == log::FileChange::Kind::kTruncation) {
    // If the log is already durable, no sync follows that could report this.
    if (result.ok() && !replica_.is_truncating() && !replica_.log().NeedsSync())
      replica_.syncs().TruncationIsDurable();
    replica_.watchers().MarkChanged();
  }
  replica_.trimmer().Resume();
}

void FileChangePlanner::Failed(log::FileChange::Kind kind, const char* what,
                               const absl::Status& why) {
  using Kind = log::FileChange::Kind;
  const MonotonicTime now = replica_.context().clock.Now();
  // Appends may repeat a change many times a second. That must not postpone the deletions that free
  // the space for it.
  if (kind != Kind::kForAppends || replica_.appender().waiting().empty())
    next_maintenance_at_ = now + kDiskRetryDelay;
  if (now >= next_error_log_at_) {
    next_error_log_at_ = now + kDiskRetryDelay;
    LOG(ERROR) << replica_.name() << ": cannot " << what << ": " << Describe(why);
  }
  if (kind == Kind::kLogStart && replica_.leader() != nullptr) {
    replica_.trimmer().CancelFrom(replica_.log().log_start());
    replica_.requests().FailRemovals(why);
  }
  if (kind != Kind::kForAppends && kind != Kind::kTruncation) return;
  if (replica_.log().IsInterrupted())
    replica_.ReportWrite(WriteFailureTracker::Operation::kSync, why);
  if (!replica_.appender().waiting().empty()) replica_.appender().AfterAppend(why);
  replica_.appender().FailWaiting(why);
}

}  // namespace conclave::broker
