#include "broker/partition/disk/sync_job.h"

#include <map>
#include <utility>

namespace conclave::broker {

void ReportSyncs(std::vector<SyncJob> jobs) {
  std::map<Executor*, std::vector<SyncJob>> by_executor;
  for (SyncJob& job : jobs) by_executor[job.executor].push_back(std::move(job));
  for (auto& [executor, finished] : by_executor) {
    const LendingScope lend(*executor);
    executor->Post([finished = std::move(finished)]() mutable {
      for (SyncJob& job : finished) job.done(job.sync, std::move(job.result));
    });
  }
}

}  // namespace conclave::broker
