#ifndef CONCLAVE_RAFT_CORE_VOTER_CHANGE_H_
#define CONCLAVE_RAFT_CORE_VOTER_CHANGE_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "raft/core/status.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {

// What an operator wants: to add a voter, to remove one, or both (KIP-853).
struct VoterChange {
  std::optional<ReplicaKey> add = {};
  std::optional<ReplicaKey> remove = {};
};

struct VoterStep {
  // Why the change is not complete, for operators. Empty if it is committed.
  std::string waiting_for;
  // The voters that the leader should propose now, if any.
  std::optional<VoterSet> voters = {};
};

// Returns the next step of a change of the voter set, from the status of the leader. The function
// keeps no state, so a new leader continues where the old one stopped. Only peers that have
// answered at or after `since` count as working. Returns INCONSISTENT_VOTER_SET if the change is
// impossible, or if no majority of the new voters is reachable.
absl::StatusOr<VoterStep> NextVoterStep(const Status& leader, const VoterChange& change,
                                        MonotonicTime since);

// Returns an error unless `after` may directly follow `before` in a log. They may differ by one
// voter, so that their majorities overlap (Ongaro's thesis 4.1). Before the first change of the
// initial voters, a separate entry must set VoterSet::changed() (docs/decisions/0037).
absl::Status CheckSuccession(const VoterSet& before, const VoterSet& after);

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_VOTER_CHANGE_H_
