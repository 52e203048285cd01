#ifndef CONCLAVE_TESTS_SIMULATION_LINK_SIMULATION_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_SIMULATION_H_

#include <cstdint>
#include <ostream>
#include <string>

#include "common/base/types/strong_int.h"
#include "tests/simulation/cluster/simulation.h"

namespace conclave::link_sim {

// Simulates a link under faults, its promotion, and the way back. The seed determines the result.
// `trace` may be null.
cluster_sim::RunResult RunSeed(uint64_t seed, std::ostream* trace = nullptr);

std::string ReplayCommand(uint64_t seed);

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_SIMULATION_H_
