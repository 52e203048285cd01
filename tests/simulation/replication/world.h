#ifndef CONCLAVE_TESTS_SIMULATION_REPLICATION_WORLD_H_
#define CONCLAVE_TESTS_SIMULATION_REPLICATION_WORLD_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/replication/follower_replica.h"
#include "broker/replication/leader_replica.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "tests/simulation/replication/invariants.h"
#include "tests/simulation/replication/model_controller.h"
#include "tests/simulation/replication/sim_log.h"

namespace conclave::replication_simulation {

// Deliberate bugs in the driver of the real replicas. They prove that the invariants detect them.
enum class Fault {
  kNone,
  kEpochIgnored,  // a follower accepts records of an old leader
  // a follower truncates its log to its own high watermark without asking the leader
  kTruncateToHighWatermark,
  kReelectionWithoutNewEpoch,
  kUnsyncedFollowerCounts,  // a follower acknowledges records that it has not synced
};

struct Result {
  std::optional<Violation> violation;
  uint64_t trace_hash = 0;
  uint64_t events = 0;
  uint64_t acknowledged = 0;
  uint64_t elections = 0;
  uint64_t truncations = 0;
  uint64_t lost_unsynced = 0;  // Crashes that lost records.
  uint64_t shrinks = 0;
  uint64_t expands = 0;
};

// Simulates one partition with three replicas in virtual time. Uses the real LeaderReplica and
// FollowerReplica, a model of the controller, logs that lose unsynced records, and streams that
// delay messages and break.
Result RunSeed(uint64_t seed, Fault fault);

}  // namespace conclave::replication_simulation

#endif  // CONCLAVE_TESTS_SIMULATION_REPLICATION_WORLD_H_
