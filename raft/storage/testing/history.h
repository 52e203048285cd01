#ifndef CONCLAVE_RAFT_STORAGE_TESTING_HISTORY_H_
#define CONCLAVE_RAFT_STORAGE_TESTING_HISTORY_H_

#include <cstddef>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "raft/core/bootstrap.h"
#include "raft/core/ready.h"
#include "raft/core/types.h"

namespace conclave::raft::testing {

Entry MakeEntry(uint64_t index, uint64_t term, std::string data, EntryKind kind = EntryKind::kData);
ReplicaKey MakeKey(int32_t node);

// Returns the complete state as text. Equal texts mean equal states.
std::string ToText(const RecoveredState& state);

// A simple model of the storage, and a generator of random batches for it, as a replica could write
// them: terms, votes, truncations and entries. No two states are equal.
class History {
 public:
  explicit History(RecoveredState initial);

  // Returns a random batch. `max_data` is the maximum size of an entry's data in bytes; some
  // entries have exactly this size.
  std::vector<Write> DrawBatch(Random& random, size_t max_data);
  // Applies a batch that DrawBatch() returned, and adds the new state to states().
  void Apply(const std::vector<Write>& batch);

  // The initial state, and the state after each applied batch.
  const std::vector<std::string>& states() const { return states_; }
  const RecoveredState& state() const { return state_; }

 private:
  Write DrawWrite(Random& random, size_t max_data);

  RecoveredState state_;  // after the applied batches
  RecoveredState drawn_;  // after the last generated write
  std::vector<std::string> states_;
  uint64_t last_ticket_ = 0;
};

}  // namespace conclave::raft::testing

#endif  // CONCLAVE_RAFT_STORAGE_TESTING_HISTORY_H_
