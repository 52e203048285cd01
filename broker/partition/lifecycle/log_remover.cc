#include "broker/partition/lifecycle/log_remover.h"

#include <glog/logging.h>

#include "common/error/error.h"
#include "common/error/status_macros.h"

namespace conclave::broker {

absl::Status LogRemover::FindQuarantinedLogs() {
  ASSIGN_OR_RETURN(const auto deleted, directory_->ListQuarantine(Folder::kDeleted));
  for (const DataDirectory::QuarantinedLog& log : deleted) {
    DeleteAfter(deletion_delay_, Folder::kDeleted, log.name);
  }
  ASSIGN_OR_RETURN(const auto damaged, directory_->ListQuarantine(Folder::kDamaged));
  for (const DataDirectory::QuarantinedLog& log : damaged) damaged_.emplace(log.id, log.name);
  return absl::OkStatus();
}

void LogRemover::MoveAway(const PartitionId& id, const std::string& directory, Folder folder,
                          bool delete_now) {
  const auto moved = directory_->MoveToQuarantine(directory, id, folder);
  if (!moved.ok()) return run_state_.Fail(moved.status());
  const std::string name = moved->substr(ParentPath(*moved).size() + 1);
  switch (folder) {
    case Folder::kDeleted:
    case Folder::kNotCreated:
      return DeleteAfter(delete_now ? Duration() : deletion_delay_, folder, name);
    case Folder::kDamaged:
      damaged_.emplace(id, name);
      LOG(WARNING) << "moved " << directory << " to " << *moved
                   << ". The broker deletes it when it has copied all records from the leader";
      return;
    case Folder::kStray:
      LOG(WARNING)
          << "moved " << directory << " to " << *moved
          << ", because it may contain records that the cluster does not have: the "
             "metadata does not know its topic or is older than its records, or the log is "
             "damaged and the leader may lack some of its records. Delete it if you do not "
             "need the records";
      return;
  }
}

void LogRemover::SyncDeleted() {
  background_.Post([this, directory = directory_] {
    const absl::Status synced = directory->SyncQuarantine(Folder::kDeleted);
    if (synced.ok()) return;
    executor_.Post([this, synced] {
      if (ErrorCodeOf(synced) != v1::OUT_OF_RESOURCES) return run_state_.Fail(synced);
      LOG(ERROR) << "logs of deleted topics may be back after a power failure: "
                 << Describe(synced);
    });
  });
}

void LogRemover::DeleteReplacedLogs(const std::function<bool(const PartitionId&)>& is_replaced) {
  for (auto it = damaged_.begin(); it != damaged_.end();) {
    if (!is_replaced(it->first)) {
      ++it;
      continue;
    }
    DeleteAfter(Duration(), Folder::kDamaged, it->second);
    it = damaged_.erase(it);
  }
}

void LogRemover::DeleteUnfinishedLog(const PartitionId& id) {
  DeleteAfter(Duration(), Folder::kNotCreated, ToString(id));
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
        const absl::Status removed = directory->RemoveFromQuarantine(due.first, due.second);
        if (!removed.ok()) LOG(ERROR) << "cannot delete an unused log: " << Describe(removed);
        executor->Post([this] { DeleteNext(); });
      });
  due_.pop_front();
}

}  // namespace conclave::broker
