#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_COMMIT_INVARIANTS_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_COMMIT_INVARIANTS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "raft/core/log.h"
#include "raft/core/ready.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"
#include "tests/simulation/raft/state_machine.h"
#include "tests/simulation/raft/violation.h"

namespace conclave::raft::sim {

// Remembers all committed entries and checks these invariants:
// - state machine safety: every replica receives the same entries in the same order, also after a
//   restart.
// - leader completeness: a new leader has all entries that were committed in older terms.
// - durability of commits: when an entry is first committed, it is on the disks of a majority.
// - restored state: a snapshot equals the committed history and never takes a replica back.
// - reads are current: a read returns everything that was committed before it was requested.
class CommitInvariants {
 public:
  // Returns true if the disk of a voter contains an entry at this moment.
  using OnDisk = std::function<bool(const ReplicaKey&, LogPosition)>;

  void OnStart(const ReplicaKey& replica) { delivered_[replica] = LogIndex(0); }
  // `replica` received `entry` as committed while it was in `term`.
  MaybeViolation OnCommitted(const ReplicaKey& replica, Term term, const Entry& entry,
                             const VoterSet& voters, const OnDisk& on_disk);
  MaybeViolation OnRestored(const ReplicaKey& replica, const Snapshot& snapshot);
  MaybeViolation OnLeader(const ReplicaKey& replica, Term term, const RaftLog& log) const;

  void OnReadAsked(ReadContext context) { reads_[context] = last_committed(); }
  MaybeViolation OnReadConfirmed(const ConfirmedRead& read) const;

  LogIndex last_committed() const { return LogIndex(committed_.size()); }
  // Returns true if a committed entry has marked the voters as changed.
  bool voters_changed() const { return !voters_.empty() && voters_.rbegin()->second.changed(); }

 private:
  struct Committed {
    Term term;
    uint64_t content;
    Term committed_in;
    StateMachine state;  // after this entry
  };

  std::vector<Committed> committed_;  // [i] is index i + 1
  StateMachine state_;
  std::map<LogIndex, VoterSet> voters_;  // the committed VOTERS entries
  std::map<ReplicaKey, LogIndex> delivered_;
  std::map<ReadContext, LogIndex> reads_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_COMMIT_INVARIANTS_H_
