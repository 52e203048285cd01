#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_SIMULATION_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_SIMULATION_H_

#include <cstdint>
#include <map>
#include <ostream>
#include <string>

#include "tests/simulation/cluster/simulation.h"

namespace conclave::operator_sim {

// Returns for the name of each feature whether the simulation of this seed has it.
std::map<std::string, bool> FeaturesOf(uint64_t seed);

// Simulates a cluster whose operator takes random steps, and compares it with a model of the
// documented rules. The seed determines the result. `trace` may be null.
cluster_sim::RunResult RunSeed(uint64_t seed, std::ostream* trace = nullptr);

std::string ReplayCommand(uint64_t seed);

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_SIMULATION_H_
