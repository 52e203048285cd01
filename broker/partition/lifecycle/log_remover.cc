#include "broker/partition/lifecycle/log_remover.h"

#include <glog/logging.h>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/deletion_reason.h"

namespace conclave::broker {
namespace {

void ReportKept(const absl::StatusOr<std::string>& path) {
  LOG_IF(ERROR, !path.ok()) << "cannot move an old log to stray/: " << Describe(path.status());
  LOG_IF(WARNING, path.ok())
      << "the broker keeps an old log as " << *path
      << ", because its partition has no leader, or one that may lack records";
}

}  // namespace

absl::Status LogRemover::FindQuarantinedLogs(const ShardScope& shard) {
  executor_.CheckCurrent();
  ASSIGN_OR_RETURN(const auto deleted, directory_->ListQuarantine(Folder::kDeleted));
  for (const DataDirectory::QuarantinedLog& log : deleted) {
    if (shard.Owns(log.id)) AddDeleted(log.id, log.name);
  }
  ASSIGN_OR_RETURN(const auto damaged, directory_->ListQuarantine(Folder::kDamaged));
  for (const DataDirectory::QuarantinedLog& log : damaged) {
    if (shard.Owns(log.id)) damaged_.emplace(log.id, log.name);
  }
  return absl::OkStatus();
}

void LogRemover::MoveAway(const PartitionId& id, const std::string& directory, Folder folder,
                          bool delete_now, log::FileChange::Work prepare) {
  executor_.CheckCurrent();
  ++moving_;
  const auto moved = std::make_shared<absl::StatusOr<std::string>>();
  queue_.Add(
      id, FileWorkQueue::Lane::kRemovals,
      FileWorkQueue::Job{[data = directory_, id, directory, folder, moved,
                          prepare = std::move(prepare)]() mutable {
                           const absl::Status prepared = prepare ? prepare() : absl::OkStatus();
                           LOG_IF(ERROR, !prepared.ok())
                               << directory << ": the newest records of the log that is moved "
                               << "away may not be on disk: " << Describe(prepared);
                           *moved = data->MoveToQuarantine(directory, id, folder);
                         },
                         [this, id, directory, folder, delete_now, moved] {
                           if (!moved->ok()) return run_state_.Fail(moved->status());
                           has_unsynced_moves_ = has_unsynced_moves_ || folder == Folder::kDeleted;
                           Moved(id, directory, **moved, folder, delete_now);
                           FinishMove();
                         }});
}

void LogRemover::Moved(const PartitionId& id, const std::string& from, const std::string& to,
                       Folder folder, bool delete_now) {
  const std::string name = to.substr(ParentPath(to).size() + 1);
  switch (folder) {
    case Folder::kDeleted:
      return delete_now ? DeleteAfter(Duration(), folder, name) : AddDeleted(id, name);
    case Folder::kNotCreated:
      return DeleteAfter(delete_now ? Duration() : deletion_delay_, folder, name);
    case Folder::kDamaged:
      damaged_.emplace(id, name);
      LOG(WARNING) << "moved " << from << " to " << to
                   << ". The broker deletes it when it has copied all records from the leader";
      return;
    case Folder::kStray:
      LOG(WARNING)
          << "moved " << from << " to " << to
          << ", because it may contain records that the cluster does not have: the "
             "metadata does not know its topic or is older than its records, the directory was "
             "offline or lost, or the log is "
             "damaged and the leader may lack some of its records. If you do not need the "
             "records, use 'conclave broker delete-stray'";
      return;
  }
}

void LogRemover::FinishMove() {
  if (moving_ > 1 || !std::exchange(has_unsynced_moves_, false)) {
    if (--moving_ == 0 && on_moved_) on_moved_();
    return;
  }
  const auto synced = std::make_shared<absl::Status>();
  queue_.Add(PartitionId(), FileWorkQueue::Lane::kRemovals,
             FileWorkQueue::Job{
                 [data = directory_, synced] { *synced = data->SyncQuarantine(Folder::kDeleted); },
                 [this, synced] {
                   if (!synced->ok() && ErrorCodeOf(*synced) != v1::OUT_OF_RESOURCES)
                     return run_state_.Fail(*synced);
                   LOG_IF(ERROR, !synced->ok())
                       << "logs of deleted topics may be back after a power failure: "
                       << Describe(*synced);
                   FinishMove();
                 }});
}

void LogRemover::DeleteReplacedLogs(const std::function<bool(const PartitionId&)>& is_replaced) {
  executor_.CheckCurrent();
  for (auto it = damaged_.begin(); it != damaged_.end();) {
    if (!is_replaced(it->first)) {
      ++it;
      continue;
    }
    if (judge_(it->first, /*is_due=*/true) == Fate::kDelete) {
      DeleteAfter(Duration(), Folder::kDamaged, it->second);
    } else {
      background_.Post([directory = directory_, name = it->second] {
        ReportKept(directory->KeepQuarantinedLog(Folder::kDamaged, name));
      });
    }
    it = damaged_.erase(it);
  }
}

void LogRemover::DeleteUnfinishedLog(const PartitionId& id) {
  executor_.CheckCurrent();
  DeleteAfter(Duration(), Folder::kNotCreated, ToString(id));
}

void LogRemover::AddDeleted(const PartitionId& id, const std::string& name) {
  deleted_[name] = {id, executor_.clock().Now()};
  executor_.PostAfter(deletion_delay_, [this, name] { Review(name); });
}

void LogRemover::ReviewDeletedLogs() {
  executor_.CheckCurrent();
  for (auto it = deleted_.begin(); it != deleted_.end();) Review((it++)->first);
}

void LogRemover::Review(const std::string& name) {
  const auto found = deleted_.find(name);
  if (found == deleted_.end() || !run_state_.IsRunning()) return;
  const auto& [id, since] = found->second;
  const Fate fate = judge_(id, executor_.clock().Now() >= since + deletion_delay_);
  if (fate == Fate::kWait) return;
  if (fate == Fate::kDelete) {
    DeleteAfter(Duration(), Folder::kDeleted, name);
  } else {
    background_.Post([directory = directory_, name] {
      ReportKept(directory->KeepQuarantinedLog(Folder::kDeleted, name));
    });
  }
  deleted_.erase(found);
}

void LogRemover::DeleteAfter(Duration delay, Folder folder, const std::string& name) {
  executor_.PostAfter(delay, [this, folder, name] {
    due_.emplace_back(folder, name);
    if (!std::exchange(deleting_, true)) DeleteNext();
  });
}

void LogRemover::DeleteNext() {
  deleting_ = !due_.empty() && run_state_.IsRunning();
  if (!deleting_) return;
  background_.Post(
      [this, directory = directory_, executor = &executor_, due = std::move(due_.front())] {
        VLOG(1) << "deletes the log " << due.second << " (reason: "
                << (due.first == Folder::kDamaged ? DeletionReason::kRecopied
                                                  : DeletionReason::kUnassigned)
                << ")";
        const absl::Status removed = directory->RemoveFromQuarantine(due.first, due.second);
        if (!removed.ok()) LOG(ERROR) << "cannot delete an unused log: " << Describe(removed);
        executor->Post([this] { DeleteNext(); });
      });
  due_.pop_front();
}

}  // namespace conclave::broker
