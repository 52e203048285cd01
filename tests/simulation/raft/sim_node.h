#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_SIM_NODE_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_SIM_NODE_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "raft/core/raft_core.h"
#include "tests/simulation/raft/sim_disk.h"
#include "tests/simulation/raft/state_machine.h"

namespace conclave::raft::sim {

// A machine. Contains the data that survives a crash, and the core while the process runs.
struct SimNode {
  int number = 0;  // from 0; the node id is greater by one
  Config config;
  SimDisk disk;
  // Counts the starts of the process, to recognize events for an earlier process.
  uint64_t incarnation = 0;
  // The process is paused until this time, and messages wait.
  MonotonicTime paused_until;
  // The process is not started before this time.
  MonotonicTime down_until;
  // No write becomes durable before this time.
  MonotonicTime stalled_until;

  std::unique_ptr<RaftCore> core;  // null while the process is down
  StateMachine state;
  WriteTicket durable;
  std::vector<DeferredMessage> deferred;
  MonotonicTime timer_at = MonotonicTime::Never();
  MonotonicTime disk_free_at;
  Term led;  // the last term in which it was seen as the leader

  const ReplicaKey& key() const { return config.self; }
  // Returns true if `leader` ignores this node, because it is not a voter and has a later term.
  bool WaitsForNextElection(const RaftCore& leader) const {
    return core && core->term() > leader.term() && !leader.log().voters().Contains(key());
  }
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_SIM_NODE_H_
