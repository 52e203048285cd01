#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_SIM_DISK_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_SIM_DISK_H_

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "common/base/random/random.h"
#include "raft/core/bootstrap.h"
#include "raft/core/ready.h"
#include "raft/core/types.h"

namespace conclave::raft::sim {

// The storage of one replica. Writes are queued and become durable in order, each as a whole. After
// a crash, some of the first queued writes may be durable, because a disk may finish a write
// without reporting it.
class SimDisk {
 public:
  // From now on, hard states are stored without their vote: the deliberate bug "vote forgotten".
  void ForgetVotes() { forget_votes_ = true; }

  void Format(const RecoveredState& state) { durable_ = state; }

  void Submit(Write write) { queue_.push_back(std::move(write)); }
  size_t queued() const { return queue_.size(); }
  // Makes the oldest `count` writes durable. Returns the newest ticket among them.
  WriteTicket Complete(size_t count);
  // Simulates a power loss. Returns the number of lost writes.
  size_t Crash(Random& random);

  // Makes a snapshot durable. The disk keeps the two newest ones.
  void SaveSnapshot(const Snapshot& snapshot);
  // Makes the newest snapshot unreadable. Returns false if there is none.
  bool DamageSnapshot();
  // Returns true if a durable snapshot covers all entries that were removed from the log.
  bool CoversRemovedEntries() const;
  // True from the damage of a necessary snapshot until another one replaces it.
  bool is_damaged() const { return is_damaged_; }

  const RecoveredState& durable() const { return durable_; }
  bool Holds(LogPosition position) const;

 private:
  void Apply(const Write& write);

  bool forget_votes_ = false;
  bool is_damaged_ = false;
  RecoveredState durable_;
  std::map<LogIndex, Snapshot> snapshots_;
  std::deque<Write> queue_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_SIM_DISK_H_
