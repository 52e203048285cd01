#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_MOVES_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_MOVES_H_

#include <vector>

#include "absl/status/status.h"
#include "common/data/metadata/image.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {

// Starts and cancels the moves of a partition. It has at most one move at a time: to other brokers
// (reassignment.h), or of one replica to another directory of its broker (v1::PartitionMove). A new
// move replaces the running one.

// Returns UNSUPPORTED_VERSION unless the cluster has kBalanceLevel. The error names `feature`.
absl::Status CheckBalanceLevel(const MetadataImage& image, const char* feature);

// Returns the brokers that had the partition before its running move, the preferred leader first.
std::vector<BrokerId> PreviousBrokers(const Partition& partition);

// Returns the partition at the start of a move to the brokers of `target`, which may end at once.
// A broker that already has a replica keeps its directory.
Partition BeginMove(const MetadataImage& image, const Partition& before,
                    std::vector<PartitionReplica> target, v1::MoveReason reason);

// Returns the partition at the start of a move of one replica to the directory of `future`. The
// partition must not be reassigned, and the cluster must have kBalanceLevel.
Partition BeginDirectoryMove(const Partition& before, const PartitionReplica& future,
                             v1::MoveReason reason);

// Restarts the copy of a replica that a reassignment adds, in another directory of its broker. The
// replica must not be electable, because the broker deletes what it has copied so far.
Partition RedirectNewReplica(const Partition& before, const PartitionReplica& replica);

// Lets the future replica replace the present one. It must have all committed records.
void FinishDirectoryMove(Partition& partition);

// Returns the partition on its way back to the replicas from before its move. A new replica that is
// in sync stays until all those are in sync, because it may have the only copy of some records.
Partition CancelMove(const MetadataImage& image, const Partition& before);

// Adds the record for a change with the next partition epoch. Returns false if nothing has changed.
bool AddChange(const PartitionId& id, const Partition& before, Partition after,
               BatchBuilder& builder);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_MOVES_H_
