#ifndef CONCLAVE_CONTROLLER_BALANCE_MOVE_SELECTION_H_
#define CONCLAVE_CONTROLLER_BALANCE_MOVE_SELECTION_H_

#include <vector>

#include "controller/balance/planner.h"

namespace conclave::controller {

// Returns the planned moves that may start now. A broker sends and receives only a few large
// replicas at a time, so that each move ends soon. Moves that protect against data loss do not wait
// for moves that balance the load. While an operator has paused the balancer, only decommissions go
// on.
std::vector<PlannedMove> SelectMoves(const BalancePlan& plan, const MetadataContents& metadata,
                                     const LoadTracker& loads);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_MOVE_SELECTION_H_
