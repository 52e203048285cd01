#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SIMULATION_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SIMULATION_H_

#include <cstdint>
#include <ostream>
#include <string>

#include "common/base/types/time.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/swarm.h"

namespace conclave::cluster_sim {

struct RunOptions {
  uint64_t seed = 0;
  // The output for a readable trace, or null. Must outlive the run.
  std::ostream* trace = nullptr;
  // If positive, the only clients are a consumer and a producer that sends this many records per
  // simulated second.
  int sends_a_second = 0;
  // A bucket changes the whole run. Set this to false for a seed that has found a bug without one.
  bool may_have_bucket = true;
  // The same holds for a share group.
  bool may_have_queue = true;
};

struct RunResult {
  // The first violation with its time, or "".
  std::string violation;
  Coverage coverage;
  // Delivered messages, finished disk operations, timers, and tasks between the executors of a
  // node.
  uint64_t events = 0;
  Duration simulated;
  uint64_t trace_hash = 0;
};

// Simulates a cluster with producers, consumers, members of a group and an administrator. First
// injects faults, then ends them, waits until the cluster has recovered, and reads everything. The
// seed determines the result.
RunResult RunSeed(const RunOptions& options);

// Returns what RunSeed() simulates for this seed.
Swarm SwarmOf(uint64_t seed);

std::string ReplayCommand(uint64_t seed);

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SIMULATION_H_
