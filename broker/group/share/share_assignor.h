#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_ASSIGNOR_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_ASSIGNOR_H_

#include "broker/group/assignor.h"

namespace conclave::group {

// Kafka's name for this strategy.
inline constexpr char kShareAssignorName[] = "simple";

// Returns the partitions of each member of a share group. Topics with the same subscribers are
// divided together. All their partitions get the same number of members, which is just enough to
// give each member a partition. Within this rule, members keep their previous partitions.
Assignment AssignShares(const AssignmentProblem& problem);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_ASSIGNOR_H_
