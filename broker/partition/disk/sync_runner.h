#ifndef CONCLAVE_BROKER_PARTITION_DISK_SYNC_RUNNER_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SYNC_RUNNER_H_

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "broker/log/changes/log_sync.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

// Runs work that waits for the disk, away from the thread that owns the logs. In production these
// are worker threads (SyncPool), in simulations events in virtual time. Syncs of different logs and
// other tasks may run in parallel. Thread-safe.
class SyncRunner {
 public:
  using Done = absl::AnyInvocable<void(const log::LogSync&, absl::Status)>;

  virtual ~SyncRunner() = default;

  // Runs `sync`, then `done` once on `executor`, unless the executor stops first.
  virtual void Run(log::LogSync sync, Executor& executor, Done done) = 0;
  // Runs any other task. The task reports its result itself.
  virtual void RunTask(absl::AnyInvocable<void()> task) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SYNC_RUNNER_H_
