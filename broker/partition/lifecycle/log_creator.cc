#include "broker/partition/lifecycle/log_creator.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::broker {
namespace {

using OpenedLogs = std::vector<LogCreator::OpenedLog>;

// The journal may have records of earlier logs of these partitions.
absl::Status RemoveFromJournal(journal::Journal& journal,
                               const std::vector<log::PartitionIdentity>& identities) {
  for (const log::PartitionIdentity& identity : identities) {
    RETURN_IF_ERROR(journal.Truncate({identity.topic_id, identity.partition}, Offset(0)));
  }
  return absl::OkStatus();
}

OpenedLogs CreateLogs(DataDirectory& directory, FileSystem& fs,
                      std::vector<log::PartitionIdentity>& identities, const LogNaming& naming,
                      log::PartitionLog::OpenOptions open) {
  if (absl::Status removed = RemoveFromJournal(*directory.journal(), identities); !removed.ok()) {
    OpenedLogs failed;
    for (size_t i = 0; i < identities.size(); ++i) failed.emplace_back(removed);
    return failed;
  }
  const auto together = directory.Create(identities, naming);
  OpenedLogs logs;
  std::vector<log::PartitionIdentity> created;
  for (size_t i = 0; i < identities.size(); ++i) {
    absl::StatusOr<std::string> path =
        together.ok() ? (*together)[i] : absl::StatusOr<std::string>(together.status());
    // There may be enough space or file descriptors for some of the logs, so create each one alone.
    // After any other error, the state on disk is unknown, so do not try again.
    if (ErrorCodeOf(together.status()) == v1::OUT_OF_RESOURCES) {
      auto alone = directory.Create({&identities[i], 1}, naming);
      path = alone.ok() ? absl::StatusOr<std::string>(alone->front()) : alone.status();
    }
    open.id = {identities[i].topic_id, identities[i].partition};
    auto log = path.ok() ? log::PartitionLog::Open(fs, *path, open) : path.status();
    if (path.ok() && ErrorCodeOf(log.status()) == v1::OUT_OF_RESOURCES) {
      // Move the directory away until the next attempt. It would be in the way if the topic was
      // deleted and created again.
      if (absl::Status undone = directory.UndoCreate(identities[i]); !undone.ok()) log = undone;
    }
    if (log.ok()) created.push_back(identities[i]);
    logs.push_back(std::move(log));
  }
  if (absl::Status added = directory.AddPartitions(created); !added.ok()) {
    LOG(ERROR)
        << "cannot store the list of partitions. If the directory of a new partition gets lost "
        << "before the next start, the broker will not notice it: " << Describe(added);
  }
  return logs;
}

}  // namespace

void LogCreator::Request(const PartitionId& id) {
  executor_.CheckCurrent();
  if (creating_.contains(id)) return;
  requested_.insert(id);
  CreateSoon();
}

void LogCreator::Resume() {
  executor_.CheckCurrent();
  if (!requested_.empty()) CreateSoon();
}

bool LogCreator::IsWaiting() const {
  return std::any_of(requested_.begin(), requested_.end(), events_.must_wait);
}

// Creates the requested logs in a later task, together with logs that are requested until then.
void LogCreator::CreateSoon() {
  if (!creating_.empty() || std::exchange(is_scheduled_, true)) return;
  executor_.Post([this] {
    is_scheduled_ = false;
    CreateNextGroup();
  });
}

// Takes the next requested partitions, as many as can be created together. They can be used as soon
// as their logs exist, while the logs of the next group are being created.
std::vector<log::PartitionIdentity> LogCreator::TakeNextGroup() {
  const size_t group_size = directory_->MaxCreatedTogether();
  std::vector<log::PartitionIdentity> group;
  for (auto next = requested_.begin(); next != requested_.end() && group.size() < group_size;) {
    const PartitionId id = *next;
    if (events_.must_wait(id)) {
      ++next;
      continue;
    }
    next = requested_.erase(next);
    if (auto identity = events_.identity_of(id)) {
      group.push_back(*std::move(identity));
      creating_.insert(id);
    }
  }
  return group;
}

void LogCreator::CreateNextGroup() {
  if (!run_state_.IsRunning()) requested_.clear();
  std::vector<log::PartitionIdentity> identities = TakeNextGroup();
  if (identities.empty()) return;
  io_threads_.RunTask([this, directory = directory_, fs = &fs_, executor = &executor_, open = open_,
                       naming = events_.naming(), identities = std::move(identities)]() mutable {
    OpenedLogs logs = CreateLogs(*directory, *fs, identities, naming, open);
    executor->Post([this, identities = std::move(identities), logs = std::move(logs)]() mutable {
      for (size_t i = 0; i < identities.size(); ++i) {
        creating_.erase({identities[i].topic_id, identities[i].partition});
        events_.on_created(identities[i], std::move(logs[i]));
      }
      events_.on_group_created();
      CreateNextGroup();
    });
  });
}

}  // namespace conclave::broker
