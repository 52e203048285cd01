#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIMULATION_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIMULATION_H_

#include <cstdint>
#include <ostream>
#include <string>

namespace conclave::control_sim {

struct RunOptions {
  uint64_t seed = 0;
  // The output for a readable trace, or null. Must outlive the run.
  std::ostream* trace = nullptr;
};

// Counts of one run, or totals of several.
struct RunCounters {
  uint64_t events = 0;
  uint64_t commits = 0;
  uint64_t activations = 0;
  uint64_t topics_created = 0;
  uint64_t topics_deleted = 0;
  uint64_t topics_grown = 0;
  uint64_t lists = 0;
  uint64_t requests_failed = 0;
  uint64_t controller_crashes = 0;
  uint64_t broker_crashes = 0;
  uint64_t broker_stops = 0;
  uint64_t power_cuts = 0;
  uint64_t partitions = 0;
  uint64_t one_way_cuts = 0;
  uint64_t leader_cuts = 0;
  uint64_t stream_breaks = 0;
  uint64_t pauses = 0;
  uint64_t disk_errors = 0;
  uint64_t clock_steps = 0;
  uint64_t changed_addresses = 0;
  uint64_t replaced_voters = 0;
  uint64_t snapshots_installed = 0;

  RunCounters& operator+=(const RunCounters& other);
  std::string ToString() const;
};

struct RunResult {
  // The first violation with its time, or "".
  std::string violation;
  RunCounters counters;
  uint64_t trace_hash = 0;
};

// Simulates controllers and brokers. First injects faults, then ends them and waits until the
// cluster has recovered. The seed determines the result.
RunResult RunSeed(const RunOptions& options);

std::string ReplayCommand(uint64_t seed);

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIMULATION_H_
