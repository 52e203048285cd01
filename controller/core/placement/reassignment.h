#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_REASSIGNMENT_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_REASSIGNMENT_H_

#include <functional>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition.h"

namespace conclave::controller {

// Moves a partition to other brokers (KIP-455). New replicas are added to the current replicas and
// catch up like any follower. Once all replicas of the target are in sync, the others are removed.
// Leader election and ISR changes treat these replicas like any others, with two exceptions for
// replicas that are being added. They do not count for the minimum ISR size. An unclean election
// chooses one of them only if an operator requested it.

// Returns the partition at the start of a reassignment to `target`, whose first replica is the
// preferred leader. The caller must increase the partition epoch. New replicas of an earlier
// reassignment that are not in `target` are removed at once, unless the partition may still need
// their records.
Partition BeginReassignment(const Partition& before, const std::vector<PartitionReplica>& target,
                            FeatureLevel level);

// Completes the reassignment of `after` if all replicas of the target are in sync and one of them
// can lead. `before` is the partition in the image. If the leader changes or a replica is removed,
// the leader epoch becomes greater than in `before`, as in Kafka.
void MaybeFinishReassignment(const Partition& before,
                             const std::function<bool(BrokerId)>& is_eligible, FeatureLevel level,
                             Partition& after);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_REASSIGNMENT_H_
