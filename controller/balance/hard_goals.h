#ifndef CONCLAVE_CONTROLLER_BALANCE_HARD_GOALS_H_
#define CONCLAVE_CONTROLLER_BALANCE_HARD_GOALS_H_

#include "controller/balance/cluster_model.h"
#include "controller/balance/obstacles.h"

namespace conclave::controller {

// The balancer's goals that protect against data loss. Each function plans moves in the model, and
// adds to `obstacles` why a replica cannot move. Call the functions in the order of their
// declarations. No function violates the goal of an earlier one.

// Empties the brokers and directories that are gone or decommissioned. A replica stays on its
// broker if another directory has room. Otherwise it goes to the rack with the fewest replicas of
// its partition.
void EmptyDisks(ClusterModel& model, Obstacles& obstacles);

// Moves replicas until no partition breaks the RackRule.
void SpreadOverRacks(ClusterModel& model, Obstacles& obstacles);

// Moves replicas away from disks whose usage exceeds the configured limit.
void RelieveFullDisks(ClusterModel& model, Obstacles& obstacles);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_HARD_GOALS_H_
