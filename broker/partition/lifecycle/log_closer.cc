#include "broker/partition/lifecycle/log_closer.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/future_group.h"

namespace conclave::broker {
namespace {

using Logs = std::vector<log::PartitionLog*>;
using Files = std::vector<std::shared_ptr<File>>;

// The number of logs that an I/O thread closes together. Each needs two file descriptors for a
// moment.
constexpr size_t kGroupSize = 8;

// Calls `step` for each log. Removes the logs for which it fails from `logs`, and returns the first
// error.
template <class LogStep>
absl::Status ForEach(Logs& logs, LogStep step) {
  absl::Status first;
  std::erase_if(logs, [&](log::PartitionLog* log) {
    const absl::Status status = step(*log);
    first.Update(status);
    return !status.ok();
  });
  return first;
}

absl::Status CloseEach(Logs& logs) {
  return ForEach(logs, [](log::PartitionLog& log) { return log.Close(); });
}

absl::Status WriteBack(const Files& files) {
  for (const std::shared_ptr<File>& file : files) {
    RETURN_IF_ERROR(file->WriteBack());
  }
  return absl::OkStatus();
}

// Lets the disk write the files of all logs before it waits for the first one.
absl::Status BeginCloseEach(Logs& logs) {
  std::map<log::PartitionLog*, Files> files;
  absl::Status status = ForEach(logs, [&files](log::PartitionLog& log) {
    ASSIGN_OR_RETURN(auto changed, log.BeginClose());
    for (const std::shared_ptr<File>& file : changed) file->BeginWriteback();
    files[&log] = std::move(changed);
    return absl::OkStatus();
  });
  status.Update(ForEach(logs, [&files](log::PartitionLog& log) { return WriteBack(files[&log]); }));
  return status;
}

absl::Status FinishCloseEach(Logs& logs) {
  return ForEach(logs, [](log::PartitionLog& log) { return log.FinishClose(); });
}

}  // namespace

void LogCloser::Close(Done done) {
  executor_.CheckCurrent();
  const auto closing = std::make_shared<Closing>();
  closing->done = std::move(done);
  closing->replicas = partitions_.TakeReplicas();
  for (const auto& replica : closing->replicas) closing->logs.push_back(&replica->log());
  const Next finish = [this, closing] { Finish(*closing); };
  if (!ShouldShareSyncs(*closing)) return RunForAll(closing, &CloseEach, finish);
  RunForAll(closing, &BeginCloseEach, [this, closing, finish] {
    SyncAll(closing, [this, closing, finish] {
      RunForAll(closing, &FinishCloseEach, [this, closing, finish] { SyncAll(closing, finish); });
    });
  });
}

bool LogCloser::ShouldShareSyncs(const Closing& closing) const {
  const auto changed =
      std::count_if(closing.logs.begin(), closing.logs.end(),
                    [](const log::PartitionLog* log) { return log->CloseNeedsSync(); });
  return static_cast<size_t>(changed) >= kMinSharedSyncs && directory_->SupportsSyncAll();
}

void LogCloser::RunForAll(const ClosingPtr& closing, Step step, Next next) {
  const Logs all = std::exchange(closing->logs, {});
  FutureGroup<std::pair<Logs, absl::Status>> groups;
  for (size_t at = 0; at < all.size(); at += kGroupSize) {
    Logs group(all.begin() + at, all.begin() + std::min(at + kGroupSize, all.size()));
    io_threads_.RunTask(
        [executor = &executor_, group = std::move(group), step, done = groups.Add()]() mutable {
          const absl::Status result = step(group);
          executor->Post(std::bind_front(std::move(done), std::pair(std::move(group), result)));
        });
  }
  groups.All().Then([closing, next = std::move(next)](const auto& results) {
    for (const auto& [logs, result] : results) {
      closing->logs.insert(closing->logs.end(), logs.begin(), logs.end());
      closing->status.Update(result);
    }
    next();
  });
}

void LogCloser::SyncAll(const ClosingPtr& closing, Next next) {
  io_threads_.RunTask([executor = &executor_, directory = directory_, closing, next]() mutable {
    absl::Status result = directory->SyncAll();
    executor->Post(
        [closing = std::move(closing), next = std::move(next), result = std::move(result)] {
          if (result.ok()) return next();
          closing->status.Update(result);
          closing->done(closing->status);
        });
  });
}

void LogCloser::Finish(const Closing& closing) {
  closing.done(closing.status.ok() ? WriteFiles(closing) : closing.status);
}

absl::Status LogCloser::WriteFiles(const Closing& closing) {
  RETURN_IF_ERROR(checkpointer_.StoreClosed(closing.replicas));
  if (!partitions_.HasDamagedLogs()) return absl::OkStatus();
  return MakeError(v1::NOT_READY, "some logs in " + directory_->path() + " are damaged");
}

}  // namespace conclave::broker
