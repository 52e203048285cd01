#ifndef CONCLAVE_BROKER_GROUP_PARTITION_PROTOS_H_
#define CONCLAVE_BROKER_GROUP_PARTITION_PROTOS_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "broker/group/assignor.h"
#include "broker/group/records.h"
#include "broker/group/topic_view.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// These functions convert between partition ids and the messages of the protocol.

// Finds the partition by the topic id if it is given, otherwise by the name. Returns
// UNKNOWN_TOPIC_OR_PARTITION, or INVALID_REQUEST for a malformed id.
absl::StatusOr<PartitionId> LocatePartition(const TopicView& topics, const std::string& topic,
                                            const std::string& topic_id, int32_t partition);

v1::OwnedPartitions PartitionsToProto(const TopicView& topics, const PartitionSet& partitions);
// Converts a member's owned partitions to partition ids. Skips topics that are unknown and have no
// id, because no member can own their partitions.
PartitionSet PartitionsFromProto(const TopicView& topics, const v1::OwnedPartitions& owned);

// Returns the leader epoch in an offset message; -1 if it is not set.
template <class Message>
LeaderEpoch LeaderEpochOf(const Message& offset) {
  return LeaderEpoch(offset.has_leader_epoch() ? offset.leader_epoch() : -1);
}

// Converts a committed offset for a response. `offset` is null if the group has no offset for the
// partition.
v1::CommittedOffset OffsetToProto(const TopicView& topics, const PartitionId& partition,
                                  const StoredOffset* offset);

// Returns the position that a commit asks to store.
inline int64_t PositionOf(const v1::OffsetCommit& commit) {
  return commit.has_start_offset() ? commit.start_offset() : commit.offset();
}

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_PARTITION_PROTOS_H_
