#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_STATE_MACHINE_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_STATE_MACHINE_H_

#include <cstdint>
#include <string>

#include "raft/core/snapshot.h"
#include "raft/core/types.h"

namespace conclave::raft::sim {

// The application of a replica. Its state is a hash of all entries that it has applied.
class StateMachine {
 public:
  void Apply(const Entry& entry);
  void Restore(const Snapshot& snapshot);
  // Returns the data of a snapshot. `bytes` is its size, at least 8.
  std::string Serialize(size_t bytes) const;

  LogIndex applied() const { return applied_; }

 private:
  LogIndex applied_;
  uint64_t hash_ = 0;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_STATE_MACHINE_H_
