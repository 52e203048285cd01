#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CONTEXT_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CONTEXT_H_

#include <functional>

#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/disk/free_space_monitor.h"
#include "broker/partition/disk/truncated_record_store.h"
#include "broker/partition/disk/write_failure_tracker.h"
#include "common/base/clock/clock.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// The objects and settings that all replicas of a shard share.
struct ReplicaContext {
  BrokerId self;
  Duration replica_lag_time_max;
  const Clock& clock;
  FreeSpaceMonitor& space;
  WriteFailureTracker& write_failures;
  TruncatedRecordStore& set_aside;
  DelayMeter& delays;
  // Called during a read or an append that finds the first damaged records of a log.
  std::function<void(const PartitionId&)> on_damage = nullptr;
  // Called when a read finds that the log needs maintenance, such as an index repair. It must add
  // the replica to the DirtyReplicaQueue.
  std::function<void(const PartitionId&)> on_maintenance = nullptr;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CONTEXT_H_
