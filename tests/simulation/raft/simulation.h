#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_SIMULATION_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_SIMULATION_H_

#include <cstdint>
#include <optional>
#include <ostream>
#include <string>

#include "common/base/types/time.h"
#include "tests/simulation/raft/violation.h"

namespace conclave::raft::sim {

// Deliberate bugs in the driver of the core. They prove that the invariants detect them.
enum class DriverFault {
  kNone,
  kVoteForgotten,          // R1: the durable hard state lacks the vote
  kAckBeforeSync,          // messages are sent before the writes on which they depend are durable
  kLeaderCountsUnsynced,   // a leader's writes count as durable when they are submitted
  kCutBeforeSnapshotSync,  // the core may cut its log before the snapshot is synced
};

const char* DriverFaultName(DriverFault fault);
std::optional<DriverFault> ParseDriverFault(const std::string& name);

struct RunOptions {
  uint64_t seed = 0;
  DriverFault fault = DriverFault::kNone;
  // The output for a readable trace, or null. Must outlive the run.
  std::ostream* trace = nullptr;
};

// Counts of one run, or totals of several.
struct RunCounters {
  uint64_t events = 0;  // delivered messages, finished writes, and timers that changed something
  uint64_t elections_won = 0;
  uint64_t truncations = 0;
  uint64_t committed = 0;  // entries, each counted once
  uint64_t reads_confirmed = 0;
  uint64_t crashes = 0;
  uint64_t crashes_that_lost_writes = 0;
  uint64_t partitions = 0;
  uint64_t one_way_cuts = 0;
  uint64_t disk_stalls = 0;
  uint64_t pauses = 0;
  uint64_t wipes = 0;
  uint64_t exchanges = 0;
  uint64_t stream_resets = 0;
  uint64_t messages_lost = 0;
  uint64_t messages_doubled = 0;
  uint64_t pre_votes_refused = 0;
  uint64_t quorum_resignations = 0;
  uint64_t stall_resignations = 0;
  uint64_t snapshots_saved = 0;
  uint64_t snapshots_lost = 0;  // in a crash before their sync
  uint64_t snapshots_damaged = 0;
  uint64_t snapshots_installed = 0;
  uint64_t starts_from_snapshot = 0;
  uint64_t starts_without_snapshot = 0;  // the removed entries were not covered
  uint64_t log_cuts = 0;
  uint64_t voter_changes = 0;  // completed through NextVoterStep()
  uint64_t unguarded_changes = 0;
  uint64_t address_changes = 0;
  uint64_t removed_leaders = 0;
  uint64_t replaced_disks = 0;  // voters that the new disk of their node replaced
  uint64_t refused_disks = 0;   // joining after the first change of the voters
  uint64_t ignored_non_voters = 0;
  uint64_t transfers = 0;

  RunCounters& operator+=(const RunCounters& other);
  std::string ToString() const;
};

struct RunResult {
  // The first violation, which ends the run.
  std::optional<Violation> violation;
  RunCounters counters;
  uint64_t trace_hash = 0;
  Duration simulated;
};

// Simulates a cluster. First injects the faults that `seed` chooses, then ends them and waits until
// the cluster has recovered. The options determine the result.
RunResult RunSeed(const RunOptions& options);

// Returns the command that repeats a run with its trace.
std::string ReplayCommand(const RunOptions& options);

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_SIMULATION_H_
