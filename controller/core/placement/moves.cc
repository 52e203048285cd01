#include "controller/core/placement/moves.h"

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/metadata/partition_tier.h"
#include "controller/core/placement/reassignment.h"

namespace conclave::controller {

namespace {

// Returns a move whose cancellation restores the state from before all moves that it replaces.
PartitionMove NextMove(const Partition& before, v1::MoveReason reason) {
  return {reason, /*bytes_per_second=*/0, PreviousBrokers(before),
          before.move ? before.move->was_placed_by_hand : before.is_placed_by_hand};
}

bool MayHaveLostRecords(const MetadataImage& image, const PartitionId& id) {
  return image.bucket().record().is_incomplete() &&
         PartitionTier::Of(image, *image.FindTopicIncludingDeleted(id.topic), id.index)
             .HasRecords();
}

}  // namespace

absl::Status CheckBalanceLevel(const MetadataImage& image, const char* feature) {
  if (image.feature_level() >= kBalanceLevel) return absl::OkStatus();
  return MakeError(v1::UNSUPPORTED_VERSION, feature, " needs feature level ", kBalanceLevel,
                   ", but the cluster has level ", image.feature_level(),
                   ". Upgrade all nodes, and run 'conclave cluster upgrade'");
}

std::vector<BrokerId> PreviousBrokers(const Partition& partition) {
  if (partition.move) return partition.move->previous;
  std::vector<BrokerId> brokers;
  for (const PartitionReplica& replica : partition.replicas) {
    if (!partition.IsBeingAdded(replica.broker)) brokers.push_back(replica.broker);
  }
  return brokers;
}

Partition BeginMove(const MetadataImage& image, const Partition& before,
                    std::vector<PartitionReplica> target, v1::MoveReason reason) {
  for (PartitionReplica& replica : target) {
    if (before.HasReplica(replica.broker)) replica.directory = before.DirectoryOn(replica.broker);
  }
  Partition after = BeginReassignment(before, target, image.feature_level());
  after.move.reset();
  if (after.IsReassigned() && image.feature_level() >= kBalanceLevel)
    after.move = NextMove(before, reason);
  MaybeFinishReassignment(
      before, [&](BrokerId broker) { return image.FindBroker(broker)->IsEligible(); },
      image.feature_level(), after);
  return after;
}

Partition BeginDirectoryMove(const Partition& before, const PartitionReplica& future,
                             v1::MoveReason reason) {
  Partition after = before;
  after.move.reset();
  if (future.directory == before.DirectoryOn(future.broker)) return after;
  after.move = NextMove(before, reason);
  after.move->future = future;
  // What an earlier future replica has acknowledged must not count for this one.
  if (before.future() == nullptr || *before.future() != future) ++after.leader_epoch;
  return after;
}

Partition RedirectNewReplica(const Partition& before, const PartitionReplica& replica) {
  Partition after = before;
  *std::ranges::find(after.replicas, replica.broker, &PartitionReplica::broker) = replica;
  after.is_placed_by_hand = true;
  // Acknowledgements from the abandoned copy must not count for the new copy.
  ++after.leader_epoch;
  return after;
}

void EndDirectoryMove(const MetadataImage& image, const PartitionId& id, Partition& partition) {
  if (MayHaveLostRecords(image, id)) {
    partition.is_placed_by_hand = partition.move->was_placed_by_hand;
  } else {
    partition.replicas = partition.Target();
  }
  partition.move.reset();
  // The new log may be that of the leader, and the leader must forget the old one in any case.
  ++partition.leader_epoch;
}

void MaybeFinishMove(const MetadataImage& image, const PartitionId& id, Partition& after,
                     std::function<bool(BrokerId)> is_eligible) {
  if (!after.IsReassigned() || MayRemoveLastCopy(image, id, after)) return;
  if (!is_eligible)
    is_eligible = [&image](BrokerId broker) { return image.FindBroker(broker)->IsEligible(); };
  MaybeFinishReassignment(*image.FindPartition(id), is_eligible, image.feature_level(), after);
}

Partition CancelMove(const MetadataImage& image, const Partition& before) {
  if (!before.IsMoving()) return before;
  const PartitionMove move = NextMove(before, v1::MOVE_REASON_OPERATOR);
  std::vector<PartitionReplica> target;
  for (const BrokerId broker : move.previous) target.push_back({broker, DirectoryId()});
  Partition after = BeginMove(image, before, std::move(target), move.reason);
  after.is_placed_by_hand = move.was_placed_by_hand;
  return after;
}

bool AddChange(const MetadataImage& image, const PartitionId& id, Partition after,
               BatchBuilder& builder) {
  const Partition& before = *image.FindPartition(id);
  if (after == before) return false;
  const auto stays = [&](const PartitionReplica& each) { return after.HasReplica(each.broker); };
  if (image.feature_level() >= kPartitionHistoryLevel &&
      !std::ranges::all_of(before.replicas, stays))
    after.replica_removed_unix_ms = builder.wall().unix_millis();
  after.partition_epoch = before.partition_epoch + 1;
  builder.Add(RecordOfChange(id, before, after));
  return true;
}

bool MayRemoveLastCopy(const MetadataImage& image, const PartitionId& id, const Partition& after) {
  if (!MayHaveLostRecords(image, id)) return false;
  const Partition& before = *image.FindPartition(id);
  // The copy in another directory starts at the end of the tier, as every new replica does.
  if (after.future() != nullptr &&
      (before.future() == nullptr || *before.future() != *after.future()))
    return true;
  return std::ranges::any_of(before.replicas, [&](const PartitionReplica& replica) {
    return (before.InIsr(replica.broker) || !before.IsBeingAdded(replica.broker)) &&
           std::ranges::count(after.Target(), replica.broker, &PartitionReplica::broker) == 0;
  });
}

}  // namespace conclave::controller
