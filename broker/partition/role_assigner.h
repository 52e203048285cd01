#ifndef CONCLAVE_BROKER_PARTITION_ROLE_ASSIGNER_H_
#define CONCLAVE_BROKER_PARTITION_ROLE_ASSIGNER_H_

#include <set>
#include <utility>

#include "absl/status/status.h"
#include "broker/partition/lifecycle/checkpointer.h"
#include "broker/partition/lifecycle/damaged_log_repairer.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica/replica_metadata.h"
#include "broker/partition/replication/replication_receiver.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/shard_scope.h"
#include "common/data/metadata/topic.h"

namespace conclave::broker {

// Applies the cluster's metadata to the open replicas of a shard, and makes them leaders or
// followers.
//
// Not thread-safe; use it on the shard's executor. All references must outlive this object.
class RoleAssigner {
 public:
  struct Parts {
    LocalPartitionRegistry& partitions;
    DirtyReplicaQueue& pending;
    ReplicationReceiver& receiver;
    Checkpointer& checkpointer;
    DamagedLogRepairer& repair;
    Executor& executor;
  };

  RoleAssigner(const ShardScope& shard, const MetadataImage& image, const Parts& parts)
      : shard_(shard), image_(image), parts_(parts) {}

  // Passes the addresses and the states of the brokers to all replicas.
  void ApplyBrokers();
  // Makes the replica a leader or a follower, as the metadata says. A replica that is truncating
  // gets no role; call this again after the truncation.
  void Apply(const Topic& topic, const Partition& partition, Replica& replica);
  void EndRole(Replica& replica);
  void OnTruncated(Replica& replica, const absl::Status& result);
  // Returns the replicas for which Apply() must be repeated. Call this every second.
  std::set<PartitionId> TakePostponed() { return std::exchange(postponed_, {}); }

  // Prepares a planned change of the partition's leader; see LeaderReplica::PrepareHandover().
  // Returns true if that change would lose no acknowledged record now.
  bool PrepareHandover(const PartitionId& id);
  // Prepares a planned leader change for all partitions that the shard leads now or later. Returns
  // true if the changes would lose no acknowledged record now.
  bool PrepareHandoverOfAll();

 private:
  ReplicaMetadata MetadataOf(const Topic& topic, const Partition& partition,
                             const Replica& replica) const;
  // Returns true if the replica cannot lead or follow yet, and then ends its current role. It may
  // first have to truncate its log for a cluster link, or to checkpoint a lower high watermark.
  bool PostponeRole(Replica& replica);
  void BecomeLeader(const Topic& topic, const Partition& partition, Replica& replica);

  const ShardScope shard_;
  const MetadataImage& image_;
  const Parts parts_;
  bool hands_over_all_ = false;
  std::set<PartitionId> postponed_;
};

// Returns true if a cluster link must truncate the log to `offset`. That is so if the log has
// removable records from `offset` on, and its last leader epoch is below `epoch`.
bool MustRewind(const Replica& replica, Offset offset, LeaderEpoch epoch);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_ROLE_ASSIGNER_H_
