#ifndef CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_CONTEXT_H_
#define CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_CONTEXT_H_

#include <cstddef>
#include <functional>

#include "absl/status/statusor.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/leadership/leadership_lease.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// The parts of a shard that its leaderships use. The references must outlive this object.
struct LeadershipContext {
  LocalPartitionRegistry& partitions;
  DirtyReplicaQueue& pending;
  const LeadershipLease& lease;
  const ShardRunState& run_state;
  ReadScheduler& reads;
  Executor& executor;
  // Makes the partition's replica a leader or a follower, according to the metadata and the state
  // of its log.
  std::function<void(const PartitionId&)> apply_role = nullptr;
  // Reads batches that are only in the bucket. The batches of aborted transactions are returned
  // without their records.
  using TierReader =
      std::function<Future<absl::StatusOr<Buffer>>(const Replica&, Offset from, size_t max_bytes)>;
  TierReader read_tier = nullptr;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_CONTEXT_H_
