#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_MOVES_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_MOVES_H_

#include <functional>
#include <vector>

#include "absl/status/status.h"
#include "common/data/metadata/image.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {

// Starts and cancels the moves of a partition. A partition has at most one move at a time: to other
// brokers (reassignment.h), or of one replica to another directory of its broker
// (v1::PartitionMove). A new move replaces the running one.

// Returns UNSUPPORTED_VERSION unless the cluster has kBalanceLevel. The error names `feature`.
absl::Status CheckBalanceLevel(const MetadataImage& image, const char* feature);

// Returns the brokers that had the partition before its running move, the preferred leader first.
std::vector<BrokerId> PreviousBrokers(const Partition& partition);

// Starts a reassignment to the brokers of `target`, and returns the new partition state. The
// reassignment may complete at once. A broker that already has a replica keeps its directory.
Partition BeginMove(const MetadataImage& image, const Partition& before,
                    std::vector<PartitionReplica> target, v1::MoveReason reason);

// Starts to move one replica to the directory of `future`, and returns the new partition state. No
// reassignment may be running, and the feature level must be at least kBalanceLevel.
Partition BeginDirectoryMove(const Partition& before, const PartitionReplica& future,
                             v1::MoveReason reason);

// Restarts the copy of a replica that a reassignment adds, in another directory of its broker. The
// replica must not be electable, because the broker deletes what it has copied so far.
Partition RedirectNewReplica(const Partition& before, const PartitionReplica& replica);

// Replaces the current replica with the future replica, which must have all committed records.
// Cancels the move instead if the bucket may have lost records that only the current replica has.
void EndDirectoryMove(const MetadataImage& image, const PartitionId& id, Partition& partition);

// Calls MaybeFinishReassignment() for the new state `after` of a partition, unless
// MayRemoveLastCopy() is true. `is_eligible` says which brokers can lead; by default, `image` does.
void MaybeFinishMove(const MetadataImage& image, const PartitionId& id, Partition& after,
                     std::function<bool(BrokerId)> is_eligible = nullptr);

// Cancels the running move, and returns the new partition state. A new in-sync replica stays until
// all previous replicas are in sync, because it may have the only copy of some records.
Partition CancelMove(const MetadataImage& image, const Partition& before);

// Adds the record that changes a partition of `image` to `after`, with the next partition epoch.
// Stores the time if the change removes a replica. Returns false if nothing has changed.
bool AddChange(const MetadataImage& image, const PartitionId& id, Partition after,
               BatchBuilder& builder);

// Returns true if the move in `after` removes a log, although that may have the last copy of
// records which the bucket has lost. Stopped replicas and moves between directories count, too.
bool MayRemoveLastCopy(const MetadataImage& image, const PartitionId& id, const Partition& after);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_MOVES_H_
