#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_VISITOR_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_VISITOR_H_

#include <functional>
#include <utility>

#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

// Visits all replicas, each in its own task of the executor. Use it for work that takes time:
// there may be thousands of replicas, and other tasks can run between two visits. Calls
// `visit` for each replica with an id greater than `after`, until it returns false or the broker
// stops. Then calls `done`. The referenced objects must exist until then.
inline void VisitReplicas(LocalPartitionRegistry& partitions, const ShardRunState& run_state,
                          Executor& executor, std::function<bool(Replica&)> visit,
                          std::function<void()> done, const PartitionId& after = PartitionId()) {
  executor.Post([&partitions, &run_state, &executor, visit = std::move(visit),
                 done = std::move(done), after]() mutable {
    Replica* next = partitions.NextReplica(after);
    if (next == nullptr || !run_state.IsRunning()) return done();
    // `visit` may remove the replica.
    const PartitionId id = next->id();
    if (!visit(*next)) return done();
    VisitReplicas(partitions, run_state, executor, std::move(visit), std::move(done), id);
  });
}

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_VISITOR_H_
