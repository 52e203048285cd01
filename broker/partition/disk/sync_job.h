#ifndef CONCLAVE_BROKER_PARTITION_DISK_SYNC_JOB_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SYNC_JOB_H_

#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "broker/log/changes/log_sync.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

// A request to sync one log, with its completion callback and its result.
struct SyncJob {
  log::LogSync sync;
  Executor* executor;
  absl::AnyInvocable<void(const log::LogSync&, absl::Status)> done;
  absl::Status result = absl::OkStatus();
};

// Calls `done` of each job on its executor. Jobs of one executor share a task.
void ReportSyncs(std::vector<SyncJob> jobs);

// Removes the jobs for which `is_taken` is true, and returns them. Both lists keep their order.
std::vector<SyncJob> TakeJobs(std::vector<SyncJob>& jobs,
                              absl::FunctionRef<bool(const SyncJob&)> is_taken);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SYNC_JOB_H_
