#ifndef CONCLAVE_BROKER_PARTITION_DISK_SYNC_RUNNER_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SYNC_RUNNER_H_

#include <vector>

#include "absl/functional/any_invocable.h"
#include "broker/partition/disk/sync_job.h"

namespace conclave::broker {

// Runs work that waits for the disk, away from the thread that owns the logs. In production, I/O
// threads run the work (SyncPool). Simulations run it in virtual time. Syncs of different logs and
// other tasks may run in parallel. Thread-safe.
class SyncRunner {
 public:
  virtual ~SyncRunner() = default;

  // Runs the sync of each job. Then calls the job's `done` once on the job's executor, unless that
  // executor stops first. The jobs of one call share a write to the journal.
  virtual void Run(std::vector<SyncJob> jobs) = 0;
  // Runs a blocking task that is not a log sync. The task reports its result itself.
  virtual void RunTask(absl::AnyInvocable<void()> task) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SYNC_RUNNER_H_
