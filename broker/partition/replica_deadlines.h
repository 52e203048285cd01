#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_DEADLINES_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_DEADLINES_H_

#include <set>
#include <utility>
#include <vector>

#include "broker/partition/replica/partition_hash_map.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Keeps the earliest deadline of each replica, so that a timer visits only the replicas that are
// due. Not thread-safe.
class ReplicaDeadlines {
 public:
  // Sets the deadline of a replica, unless it is Never() or the replica already has an earlier one.
  void Add(const PartitionId& id, MonotonicTime deadline);
  // Removes the deadlines up to `now`, and returns the ids of their replicas in ascending order.
  std::vector<PartitionId> TakeDue(MonotonicTime now);
  // Returns the earliest deadline of all replicas; Never() if there is no deadline.
  MonotonicTime Earliest() const;

 private:
  PartitionHashMap<MonotonicTime> by_id_;
  std::set<std::pair<MonotonicTime, PartitionId>> by_time_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_DEADLINES_H_
