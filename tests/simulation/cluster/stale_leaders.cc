#include "tests/simulation/cluster/stale_leaders.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/partition/replica/replica.h"

namespace conclave::cluster_sim {

namespace {

constexpr Duration kInterval = Duration::Milliseconds(500);
// The session timeout, and the time for which a deposed controller may still answer heartbeats.
constexpr Duration kLimit = Duration::Seconds(8);

}  // namespace

using control_sim::ControlPlane;

std::string StaleLeaders::CheckSilentFencings() {
  for (int node = 0; node < ControlPlane::kControllers; ++node) {
    if (!plane_.IsUp(node)) continue;
    const controller::ControllerNode& controller = plane_.ControllerAt(node);
    if (controller.IsActive()) newest_term_ = std::max(newest_term_, controller.term());
    const auto [count, broker] = controller.silent_fencings();
    // A deposed controller cannot commit its decision.
    if (std::exchange(silent_fencings_[static_cast<size_t>(node)], count) < count &&
        controller.term() == newest_term_ && plane_.IsUp(broker.value()))
      return CheckHasNoLease(broker.value());
  }
  return "";
}

std::string StaleLeaders::CheckHasNoLease(int node) {
  std::string broken;
  for (const broker::ReplicaManager* shard : plane_.ShardsOf(node)) {
    shard->partitions().ForEachReplica([&](const broker::Replica& replica) {
      // A leader needs no lease if no other replica can be elected.
      if (replica.leader() == nullptr || replica.leader()->WasFollowedSince(MonotonicTime::Never()))
        return;
      if (!shard->lease().Holds(replica)) return;
      broken = "the controller fences " + ControlPlane::NameOf(node) +
               " for its silence, but it still has its lease for " + replica.name();
    });
  }
  return broken;
}

std::string StaleLeaders::Check() {
  if (std::string broken = CheckSilentFencings(); !broken.empty()) return broken;
  if (plane_.scheduler().now() < next_check_) return "";
  next_check_ = plane_.scheduler().now() + kInterval;
  std::string broken;
  for (int node = ControlPlane::kControllers; node < plane_.nodes(); ++node) {
    if (!plane_.IsUp(node)) continue;
    for (const broker::ReplicaManager* shard : plane_.ShardsOf(node)) {
      shard->partitions().ForEachReplica([&](const broker::Replica& replica) {
        if (broken.empty() && replica.leader() != nullptr)
          broken = CheckLeader(node, *shard, replica);
      });
    }
  }
  return broken;
}

std::string StaleLeaders::CheckLeader(int node, const broker::ReplicaManager& shard,
                                      const broker::Replica& replica) {
  const MonotonicTime now = plane_.scheduler().now();
  auto& epochs = first_seen_[replica.id()];
  const auto next = std::next(epochs.try_emplace(replica.leader()->leader_epoch(), now).first);
  if (next == epochs.end() || now - next->second <= kLimit) return "";
  // Each shard has its own lease. While this one is frozen, the partition may have moved away and
  // come back to another shard of the same broker.
  if (!shard.lease().Holds(replica)) return "";
  return ControlPlane::NameOf(node) + " still answers as the leader of " + replica.name() +
         ", although leader epoch " + ToString(next->first) + " began " +
         std::to_string((now - next->second).milliseconds()) + " ms ago";
}

}  // namespace conclave::cluster_sim
