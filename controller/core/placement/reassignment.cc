#include "controller/core/placement/reassignment.h"

#include <algorithm>

namespace conclave::controller {
namespace {

// Removes the brokers without a replica from `not_compared` if the feature level is too low for
// them. Otherwise they stay in the list, which tells them to keep their old logs.
void LimitNotCompared(FeatureLevel level, Partition& partition) {
  if (level < kFormerReplicaLevel)
    partition.not_compared = partition.InAssignmentOrder(partition.not_compared);
}

}  // namespace

Partition BeginReassignment(const Partition& before, const std::vector<PartitionReplica>& target,
                            FeatureLevel level) {
  Partition after = before;
  after.replicas = target;
  after.adding.clear();
  after.removing.clear();
  bool any_new = false;
  for (const PartitionReplica& replica : target) {
    const bool is_new = !before.HasReplica(replica.broker);
    any_new = any_new || is_new;
    if (is_new || before.IsBeingAdded(replica.broker)) after.adding.push_back(replica.broker);
  }
  for (const PartitionReplica& replica : before.replicas) {
    if (after.HasReplica(replica.broker)) continue;
    const bool is_added = before.IsBeingAdded(replica.broker);
    if (is_added && !before.IsElectable(replica.broker)) continue;
    after.replicas.push_back(replica);
    after.removing.push_back(replica.broker);
    if (is_added) after.adding.push_back(replica.broker);
  }
  after.isr = after.InAssignmentOrder(before.isr);
  after.elr = after.InAssignmentOrder(before.elr);
  after.stopped_uncleanly = after.InAssignmentOrder(before.stopped_uncleanly);
  LimitNotCompared(level, after);
  // Raises the leader epoch. A new broker may have had a replica of this partition before and
  // deleted it. Its acknowledgements must not belong to an epoch in which its old log may have been
  // counted.
  if (any_new) after.leader_epoch = before.leader_epoch + 1;
  return after;
}

void MaybeFinishReassignment(const Partition& before,
                             const std::function<bool(BrokerId)>& is_eligible, FeatureLevel level,
                             Partition& after) {
  if (!after.IsReassigned() || after.leader == kNoBroker) return;
  // A replica that leaves may have one of only two synced copies. The leader soon reports that all
  // have synced.
  if (after.HasSyncQuorum()) return;
  std::vector<PartitionReplica> staying;
  for (const PartitionReplica& replica : after.replicas) {
    if (!after.Stays(replica.broker)) continue;
    if (!after.InIsr(replica.broker)) return;
    staying.push_back(replica);
  }
  BrokerId leader = after.leader;
  if (!after.Stays(leader)) {
    const auto next =
        std::find_if(staying.begin(), staying.end(),
                     [&](const PartitionReplica& replica) { return is_eligible(replica.broker); });
    if (next == staying.end()) return;
    leader = next->broker;
  }
  // The balancer counts preferred leaders, so the one that it has chosen leads at once.
  const BrokerId preferred = staying.front().broker;
  if (after.move && after.move->reason != v1::MOVE_REASON_OPERATOR &&
      std::ranges::find(after.move->previous, preferred) != after.move->previous.begin() &&
      is_eligible(preferred)) {
    leader = preferred;
  }
  // franz-go leaves a follower from which it reads only when the leader epoch changes.
  if (leader != after.leader || staying.size() < after.replicas.size()) {
    after.leader_epoch = std::max(after.leader_epoch, before.leader_epoch + 1);
  }
  after.leader = leader;
  after.replicas = std::move(staying);
  after.adding.clear();
  after.removing.clear();
  after.move.reset();
  after.isr = after.InAssignmentOrder(after.isr);
  // All replicas are in sync, so each of them has every committed record.
  after.elr.clear();
  after.stopped_uncleanly.clear();
  LimitNotCompared(level, after);
}

}  // namespace conclave::controller
