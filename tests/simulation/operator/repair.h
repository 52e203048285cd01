#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_REPAIR_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_REPAIR_H_

#include "tests/simulation/operator/machines.h"
#include "tests/simulation/operator/model.h"
#include "tests/simulation/operator/random_operator.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

// Ends all faults and all unusual settings of nodes, undeletes all topics, and waits until all
// replicas are in sync. Reports a violation if the cluster needs any other help.
void Repair(World& world, Model& model, RandomOperator& admin, Machines& machines);

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_REPAIR_H_
