#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_SNAPSHOTTER_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_SNAPSHOTTER_H_

#include <cstdint>

#include "common/base/random/random.h"
#include "raft/core/snapshot.h"
#include "tests/simulation/raft/swarm.h"
#include "tests/simulation/raft/world.h"

namespace conclave::raft::sim {

// Saves the snapshots of one node in the background, one at a time. A crash loses a snapshot that
// is not synced yet.
class Snapshotter {
 public:
  // `world` and `swarm` must outlive this object, and this object must outlive the events of the
  // world.
  Snapshotter(World& world, const Swarm& swarm, int number, const Random& random);

  // Schedules the next snapshot, if the swarm has snapshots.
  void Schedule();

 private:
  MonotonicTime Within(Duration longest);
  void Capture();
  void Sync(const Snapshot& snapshot, uint64_t incarnation);
  void Report(const Snapshot& snapshot, uint64_t incarnation);

  World& world_;
  const Swarm& swarm_;
  SimNode& node_;
  Random random_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_SNAPSHOTTER_H_
