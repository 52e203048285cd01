#ifndef CONCLAVE_RAFT_CORE_BOOTSTRAP_H_
#define CONCLAVE_RAFT_CORE_BOOTSTRAP_H_

#include <optional>
#include <vector>

#include "raft/core/ready.h"
#include "raft/core/snapshot.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {

// The state that a replica reads from its disk when it starts. The default is that of an empty
// directory: the replica is an observer until a leader replicates a voter set that contains it.
struct RecoveredState {
  HardState hard_state;
  // The entries after `removed`, without gaps.
  std::vector<Entry> entries;
  // The entries that were removed from the start of the log.
  LogPrefix removed = {};
  // The newest valid snapshot, which must be durable. If it does not cover `removed`, the replica
  // asks the leader for a newer snapshot.
  std::optional<Snapshot> snapshot = {};

  // Applies `write` to the hard state and the log in this object, as storage would. Ignores
  // `write.snapshot`.
  void Apply(const Write& write);
};

// Returns the state that `node format-directory` writes on each initial voter: a log with one
// VOTERS entry at index 1 and term 1, and a hard state of term 1 without a vote, in which the voter
// is joining (see quorum.h). All initial voters get the same log. A replica with an empty log is
// only an observer, so controllers with empty disks cannot elect a leader and start a second
// history.
RecoveredState FormatInitialVoters(const VoterSet& voters);

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_BOOTSTRAP_H_
