#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_LOSS_BUDGET_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_LOSS_BUDGET_H_

#include <map>
#include <vector>

#include "raft/core/types.h"
#include "raft/core/voter_set.h"
#include "tests/simulation/raft/sim_node.h"

namespace conclave::raft::sim {

// Limits the faults to those that a quorum must survive: each voter set that may still be in effect
// keeps a majority of intact disks. A disk is intact unless it is joining or lacks its snapshot.
class LossBudget {
 public:
  // `nodes` must outlive this object.
  explicit LossBudget(const std::vector<SimNode>& nodes) : nodes_(nodes) {}

  void OnProposed(LogPosition position, const VoterSet& voters) { sets_[position] = voters; }
  void OnCommitted(const Entry& entry);

  bool MayPropose(const VoterSet& voters) const { return Survives(voters, ReplicaKey()); }
  bool MayLose(const ReplicaKey& replica) const;

 private:
  bool Survives(const VoterSet& voters, const ReplicaKey& lost) const;

  const std::vector<SimNode>& nodes_;
  // The last committed voter set, and those that were proposed after it.
  std::map<LogPosition, VoterSet> sets_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_LOSS_BUDGET_H_
