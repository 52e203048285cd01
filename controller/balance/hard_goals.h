#ifndef CONCLAVE_CONTROLLER_BALANCE_HARD_GOALS_H_
#define CONCLAVE_CONTROLLER_BALANCE_HARD_GOALS_H_

#include "controller/balance/cluster_model.h"
#include "controller/balance/obstacles.h"

namespace conclave::controller {

// The goals that keep records safe. Each function plans moves in the model, and adds what it cannot
// move to `obstacles`. Call them in this order. None of them undoes what an earlier one has
// reached.

// Empties the brokers and directories that are gone or decommissioned. A replica stays on its
// broker if another directory has room. Otherwise it goes to the rack with the fewest of its
// partition.
void EmptyDisks(ClusterModel& model, Obstacles& obstacles);

// Moves replicas until no partition breaks the RackRule.
void SpreadOverRacks(ClusterModel& model, Obstacles& obstacles);

// Moves replicas away from disks above the limit.
void RelieveFullDisks(ClusterModel& model, Obstacles& obstacles);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_HARD_GOALS_H_
