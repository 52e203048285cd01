#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_ELECTION_INVARIANTS_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_ELECTION_INVARIANTS_H_

#include <map>
#include <utility>

#include "conclave/internal/raft.pb.h"
#include "raft/core/types.h"
#include "tests/simulation/raft/violation.h"

namespace conclave::raft::sim {

// Checks these invariants for all replicas, also after crashes:
// - election safety: a term has at most one leader.
// - one vote a term: a replica never claims votes for two candidates in the same term.
// - terms never fall: a replica never returns to a term below one that it was in or has sent.
class ElectionInvariants {
 public:
  MaybeViolation OnLeader(const ReplicaKey& leader, Term term);
  // `message` was sent and cannot be taken back.
  MaybeViolation OnSent(const ReplicaKey& from, const v1::RaftMessage& message);
  MaybeViolation OnTerm(const ReplicaKey& replica, Term term);
  // The replica may forget a term that was only in memory, but not one that it has sent.
  void OnCrash(const ReplicaKey& replica);
  // A replica with a new disk has forgotten its terms and votes.
  void OnExchange(const ReplicaKey& replica);

  size_t terms_led() const { return leaders_.size(); }

 private:
  struct Terms {
    Term in_memory;
    Term named;
  };

  MaybeViolation OnVote(const ReplicaKey& voter, Term term, const ReplicaKey& candidate);

  std::map<Term, ReplicaKey> leaders_;
  std::map<std::pair<ReplicaKey, Term>, ReplicaKey> votes_;
  std::map<ReplicaKey, Terms> terms_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_ELECTION_INVARIANTS_H_
