#ifndef CONCLAVE_CONTROLLER_BALANCE_PLANNER_H_
#define CONCLAVE_CONTROLLER_BALANCE_PLANNER_H_

#include <cstdint>
#include <vector>

#include "controller/balance/cluster_model.h"
#include "controller/balance/obstacles.h"

namespace conclave::controller {

// One change of a partition's replicas.
struct PlannedMove {
  PartitionId id;
  // The partition epoch at planning time. The move is outdated if the epoch has changed since.
  PartitionEpoch epoch;
  v1::MoveReason reason = v1::MOVE_REASON_LOAD;
  // The replicas afterwards, the preferred leader first.
  std::vector<PartitionReplica> target;
  // The new replicas, which must be copied.
  std::vector<PartitionReplica> copies;
  // The bytes to copy for each new replica.
  uint64_t bytes = 0;
  // True if the move only takes one replica to another directory of the same broker.
  bool is_within_broker = false;
};

struct BalancePlan {
  // The most important moves come first.
  std::vector<PlannedMove> moves;
  // The running moves to cancel. Only `id` and `epoch` are set.
  std::vector<PlannedMove> stuck;
  Obstacles obstacles;
};

// The maximum number of balancing moves in one plan, which limits the planning time. The next plan
// makes the remaining moves.
inline constexpr size_t kMaxEveningMoves = 20'000;

// Plans all moves that the goals of the balancer need, whether or not it is paused
// (docs/decisions/0057-balancer.md). Equal inputs give equal plans. This takes up to seconds in a
// large cluster, so do not call it on the thread that answers heartbeats.
BalancePlan PlanBalance(const MetadataContents& metadata, const LoadTracker& loads,
                        const Absences& absences, const BalanceConfig& config);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_PLANNER_H_
