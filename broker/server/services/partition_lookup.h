#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PARTITION_LOOKUP_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PARTITION_LOOKUP_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_manager.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/permissions.h"

namespace conclave::broker {

// A partition as a request names it. The topic is given by its name, its id (16 bytes), or both.
struct PartitionName {
  const std::string& topic;
  const std::string& topic_id;
  int32_t partition;
  // True if the id may belong to a deleted topic. Never set it to serve the request of a client.
  bool may_be_deleted = false;
};

// Returns the id of a partition. Errors: UNKNOWN_TOPIC_OR_PARTITION, INVALID_REQUEST, and
// UNKNOWN_TOPIC_ID. The last one means that no topic has the id, for example because the topic was
// deleted and created again, or that the id belongs to a topic with another name.
absl::StatusOr<PartitionId> ResolvePartition(const MetadataImage& image, const PartitionName& name);

// Returns the partition's replica, whether or not it is the leader; nullptr if it is not on this
// shard. Errors: those of Permissions and of ResolvePartition().
absl::StatusOr<const Replica*> FindReplica(const ReplicaManager& replicas,
                                           const PartitionName& name, Permissions& permissions);

// These functions return the replica if the client is authorized for the topic, and this broker is
// the leader of the partition. Errors: those of Permissions and of ResolvePartition(),
// LEADER_NOT_AVAILABLE, OUT_OF_RESOURCES if the log cannot be created, and NOT_LEADER_OR_FOLLOWER
// with the address of the leader (KIP-951). The last error has no address if this broker's own
// leadership lease has expired; see LeadershipLease.
absl::StatusOr<const Replica*> FindLeader(const ReplicaManager& replicas, const PartitionName& name,
                                          Permissions& permissions);
absl::StatusOr<ReplicaHandle> FindLeaderForUpdate(ReplicaManager& replicas,
                                                  const PartitionName& name,
                                                  Permissions& permissions);

// Compares the leader epoch that a client has sent with the current one (KIP-320). Returns
// FENCED_LEADER_EPOCH if the client's is older, UNKNOWN_LEADER_EPOCH if it is newer. Returns OK if
// the client has sent none.
absl::Status CheckEpoch(const Replica& leader, std::optional<int32_t> epoch);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PARTITION_LOOKUP_H_
