#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_ADMINISTRATOR_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_ADMINISTRATOR_H_

#include <optional>

#include "common/base/random/random.h"
#include "raft/core/voter_change.h"
#include "tests/simulation/raft/swarm.h"
#include "tests/simulation/raft/world.h"

namespace conclave::raft::sim {

// Changes the voters and transfers the leadership, as often as the swarm says.
class Administrator {
 public:
  // `world` and `swarm` must outlive this object, and this object must outlive the events of the
  // world.
  Administrator(World& world, const Swarm& swarm, const Random& random);

  // After the faults have ended, the administrator only completes the current change and replaces
  // the voters whose disks are lost.
  void Start();
  // Returns true if none of that work is left.
  bool IsDone(const RaftCore& leader) const;

 private:
  void Poll();
  bool IsDue(Duration mean);
  void Administer(RaftCore& leader);
  const SimNode& DrawNode();
  VoterChange DrawChange(const VoterSet& voters);
  std::optional<VoterChange> FindRepair(const RaftCore& leader) const;
  bool CanCatchUp(const ReplicaKey& replica, const RaftCore& leader) const;
  void ContinueChange(RaftCore& leader);
  void ProposeUnguarded(RaftCore& leader);
  void ChangeAddress(RaftCore& leader);
  bool Propose(RaftCore& leader, const VoterSet& voters);

  World& world_;
  const Swarm& swarm_;
  Random random_;
  std::optional<VoterChange> change_;
  MonotonicTime requested_at_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_ADMINISTRATOR_H_
