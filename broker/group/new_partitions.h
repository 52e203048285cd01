#ifndef CONCLAVE_BROKER_GROUP_NEW_PARTITIONS_H_
#define CONCLAVE_BROKER_GROUP_NEW_PARTITIONS_H_

#include <cstddef>

#include "broker/group/image.h"
#include "broker/group/topic_view.h"

namespace conclave::group {

// Counts the partitions that a group would get in its next rebalance.
struct NewPartitions {
  // The partitions that the members subscribe to, but that are not assigned yet.
  size_t unassigned = 0;
  // The new partitions for which the coordinator would commit offset 0; see
  // StartNewPartitionsAtZero().
  size_t without_offset = 0;
  // The pairs of a member and a new topic that matches its pattern.
  size_t matches = 0;
};

NewPartitions CountNewPartitions(const Group& group, const TopicView& topics);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_NEW_PARTITIONS_H_
