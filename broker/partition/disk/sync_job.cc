#include "broker/partition/disk/sync_job.h"

#include <cstddef>
#include <utility>

#include "common/base/types/time.h"

namespace conclave::broker {

void ReportSyncs(std::vector<SyncJob> jobs) {
  while (!jobs.empty()) {
    Executor* const executor = jobs.front().executor;
    std::vector<SyncJob> others =
        TakeJobs(jobs, [&](const SyncJob& job) { return job.executor != executor; });
    const MonotonicTime now = executor->clock().Now();
    for (SyncJob& job : jobs) job.sync.set_finished_at(now);
    const LendingScope lend(*executor);
    executor->Post([finished = std::exchange(jobs, std::move(others))]() mutable {
      for (SyncJob& job : finished) job.done(job.sync, std::move(job.result));
    });
  }
}

std::vector<SyncJob> TakeJobs(std::vector<SyncJob>& jobs,
                              absl::FunctionRef<bool(const SyncJob&)> is_taken) {
  std::vector<SyncJob> taken;
  size_t kept = 0;
  for (SyncJob& job : jobs) {
    if (is_taken(job)) {
      taken.push_back(std::move(job));
    } else if (SyncJob& place = jobs[kept++]; &place != &job) {
      place = std::move(job);
    }
  }
  jobs.erase(jobs.begin() + static_cast<ptrdiff_t>(kept), jobs.end());
  return taken;
}

}  // namespace conclave::broker
