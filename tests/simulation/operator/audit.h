#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_AUDIT_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_AUDIT_H_

#include <string>

#include "absl/status/status.h"
#include "tests/simulation/operator/model.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

// Reads a whole partition like a consumer, and reports a violation if it contradicts the model.
// Returns an error if the partition cannot be read to its end now.
absl::Status Audit(World& world, Model& model, const PartitionId& id);

// Names a rejected record that lacks its dead letter. Returns "" if there is none.
std::string FindMissingDeadLetter(World& world, Model& model);

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_AUDIT_H_
