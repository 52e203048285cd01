#ifndef CONCLAVE_BROKER_PARTITION_DISK_SYNC_JOB_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SYNC_JOB_H_

#include <vector>

#include "absl/status/status.h"
#include "broker/log/changes/log_sync.h"
#include "broker/partition/disk/sync_runner.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

// A sync that waits for a thread, or has just run.
struct SyncJob {
  log::LogSync sync;
  Executor* executor;
  SyncRunner::Done done;
  absl::Status result;
};

// Calls `done` of each job on its executor. Jobs of one executor share a task.
void ReportSyncs(std::vector<SyncJob> jobs);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SYNC_JOB_H_
