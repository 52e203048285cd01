#include "tests/simulation/raft/simulation.h"

#include <algorithm>
#include <deque>
#include <string>

#include "common/base/random/random.h"
#include "tests/simulation/raft/administrator.h"
#include "tests/simulation/raft/nemesis.h"
#include "tests/simulation/raft/snapshotter.h"
#include "tests/simulation/raft/swarm.h"
#include "tests/simulation/raft/world.h"

namespace conclave::raft::sim {
namespace {

// After the faults, this is enough for several elections and for nodes to catch up.
constexpr Duration kRecovery = Duration::Seconds(15);
// A new disk may have to copy the whole log, with one round trip and one sync for each entry.
constexpr Duration kRecoveryPerEntry = Duration::Milliseconds(5);

constexpr uint64_t kLeastEvents = 2'000;

// Returns true if there is a leader, the changes of the voters are complete, and all nodes,
// observers too, have applied `at_least`.
bool IsWhole(World& world, const Administrator& administrator, LogIndex at_least) {
  if (world.Leader() < 0) return false;
  const RaftCore& leader = *world.node(world.Leader()).core;
  if (!leader.leader_serves() || !administrator.IsDone(leader)) return false;
  for (int i = 0; i < world.nodes(); ++i) {
    if (world.node(i).WaitsForNextElection(leader)) continue;
    if (!world.IsUp(i) || world.node(i).state.applied() < at_least) return false;
  }
  return true;
}

void RunLiveness(World& world, Nemesis& nemesis, const Administrator& administrator) {
  nemesis.Stop();
  world.HealAll();
  const Duration limit =
      kRecovery + kRecoveryPerEntry * static_cast<int64_t>(world.last_committed().value());
  const MonotonicTime end = world.now() + limit;
  // New entries must be committed on all nodes.
  const LogIndex goal = world.last_committed() + 2;
  while (!world.violation() && world.now() < end) {
    world.RunUntil(world.now() + Duration::Milliseconds(50));
    if (IsWhole(world, administrator, goal)) return;
  }
  if (!world.violation()) {
    world.Break({kLiveness, "not whole " + std::to_string(limit.milliseconds()) +
                                " ms after the last fault; index " + ToString(goal) +
                                " is not applied everywhere, or a change of the voters is stuck"});
  }
}

}  // namespace

RunResult RunSeed(const RunOptions& options) {
  const Random random(options.seed);
  const Swarm swarm = Swarm::Draw(random.Fork("swarm"));
  World world(options, swarm, random);
  world.WriteTrace(swarm.ToString());
  Nemesis nemesis(world, swarm, random);
  nemesis.Start();
  Administrator administrator(world, swarm, random);
  administrator.Start();
  std::deque<Snapshotter> snapshotters;
  for (int i = 0; i < world.nodes(); ++i)
    snapshotters.emplace_back(world, swarm, i, random).Schedule();
  world.RunUntil(MonotonicTime() + swarm.safety_phase);
  // Some faults leave little activity, so the simulation runs longer.
  while (!world.violation() && world.counters().events < kLeastEvents) {
    world.RunUntil(world.now() + Duration::Seconds(1));
  }
  if (!world.violation()) RunLiveness(world, nemesis, administrator);

  for (int i = 0; i < world.nodes(); ++i) {
    if (world.IsUp(i)) world.Collect(*world.node(i).core);
  }
  world.counters().committed = world.last_committed().value();
  return {.violation = world.violation(),
          .counters = world.counters(),
          .trace_hash = world.trace().hash(),
          .simulated = world.now() - MonotonicTime()};
}

}  // namespace conclave::raft::sim
