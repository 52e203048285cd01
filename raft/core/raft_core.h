#ifndef CONCLAVE_RAFT_CORE_RAFT_CORE_H_
#define CONCLAVE_RAFT_CORE_RAFT_CORE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "conclave/internal/raft.pb.h"
#include "raft/core/admission.h"
#include "raft/core/bootstrap.h"
#include "raft/core/config.h"
#include "raft/core/log.h"
#include "raft/core/progress.h"
#include "raft/core/ready.h"
#include "raft/core/rejection.h"
#include "raft/core/roles.h"
#include "raft/core/snapshot.h"
#include "raft/core/snapshot_receiver.h"
#include "raft/core/status.h"
#include "raft/core/types.h"
#include "raft/core/writes.h"

namespace conclave::raft {

// One replica of the Raft log, as a state machine without I/O. It implements the Raft paper with
// pre-votes (Ongaro's thesis 9.6, KIP-996) and voters that are identified by directory (KIP-853).
// Not thread-safe.
//
// The driver must:
// - Call the inputs from one thread, with `now` from one monotonic clock.
// - Call TakeReady() after each input while HasReady() returns true, and do the work in it (see
//   ready.h).
// - Call Tick() when NextDeadline() is reached.
// - Hand writes to storage in the order of their tickets, without waiting for earlier ones; storage
//   may sync several at once. Call Persisted() with the last durable ticket. If a write fails, end
//   the process.
// - Continue to pass messages, ticks and proposals while writes are pending. Only deferred messages
//   wait for a write. After a crash, any number of the last pending writes may be missing.
// - Deliver messages undamaged. They may be lost, repeated or reordered.
class RaftCore {
 public:
  // Returns DataLoss, with the location of the problem, if the recovered state contradicts itself,
  // and InvalidArgument if the configuration is invalid.
  static absl::StatusOr<std::unique_ptr<RaftCore>> Create(Config config, RecoveredState recovered,
                                                          Random random, MonotonicTime now);

  // --- Inputs ----------------------------------------------------------------------------------

  // Handles a message from another replica. A message that is addressed to another replica or is
  // invalid has no effect except a `Rejection`; the result is false then.
  bool Receive(const v1::RaftMessage& message, MonotonicTime now);
  // Handles timeouts that have expired at `now`.
  void Tick(MonotonicTime now);
  // Reports that the stream from `peer` broke. The peer may be dead, and messages in flight may be
  // lost. If `peer` was the leader, a follower starts a pre-vote within one heartbeat interval.
  void PeerStreamReset(const ReplicaKey& peer, MonotonicTime now);
  // Reports that the write `ticket` and all earlier ones are durable.
  void Persisted(WriteTicket ticket, MonotonicTime now);

  // Appends a DATA entry and returns its position. The proposal is committed once the entry
  // committed at that index has the same term; see `OutcomeOf`. Returns FailedPrecondition if this
  // replica is not the leader, InvalidArgument if `data` exceeds max_proposal_bytes, and
  // ResourceExhausted (retriable) if max_uncommitted_bytes would be exceeded.
  absl::StatusOr<LogPosition> Propose(std::string data, MonotonicTime now);

  // Requests the index up to which a read must wait to see everything that any leader committed
  // before this call. The answer comes in `Ready::reads` or `Ready::failed_reads`. Returns
  // FailedPrecondition if this replica is not the leader, and ResourceExhausted if
  // max_pending_reads are waiting.
  absl::Status ReadIndex(ReadContext context, MonotonicTime now);

  // Sends this replica's address to all controllers that it knows. Call it at the start. The core
  // repeats it while it has no leader.
  void Announce();

  // Stores the id of the quorum, which the application has found in its committed state. This
  // replica then ignores replicas with another id.
  void SetQuorumId(QuorumId id, MonotonicTime now);

  // Reports that a snapshot of the application is durable. The log keeps the entries after the
  // previous snapshot, so that the previous snapshot stays usable as a fallback.
  void SnapshotSaved(Snapshot snapshot, MonotonicTime now);

  // Appends a VOTERS entry, which takes effect at once. Returns FailedPrecondition unless
  // leader_serves() and the previous such entry is committed, and the errors of CheckSuccession().
  // A leader that removes itself resigns after the commit. voter_change.h says what to propose.
  absl::StatusOr<LogPosition> ProposeVoters(const VoterSet& voters, MonotonicTime now);

  // Makes this leader resign within two heartbeat intervals, and lets `successor` start an election
  // at once. Returns FailedPrecondition unless `successor` is another voter and in sync.
  absl::Status TransferLeadership(const ReplicaKey& successor, MonotonicTime now);

  // Gives up the leadership, if this replica has it, without a successor.
  void StepDown(MonotonicTime now);

  // --- Outputs ---------------------------------------------------------------------------------

  bool HasReady() const;
  Ready TakeReady();
  // Returns the time of the next call of `Tick`. After Tick(now) it is later than `now`.
  MonotonicTime NextDeadline() const;

  // --- State -----------------------------------------------------------------------------------

  const ReplicaKey& self() const { return config_.self; }
  Role role() const { return role_; }
  Term term() const { return hard_state_.term; }
  const std::optional<ReplicaKey>& vote() const { return hard_state_.vote; }
  // The leader of the current term, or nullopt while it is unknown or believed to be dead.
  std::optional<ReplicaKey> leader() const;
  LogIndex commit_index() const { return log_.commit_index(); }
  const RaftLog& log() const { return log_; }
  // The last index that the newest snapshot covers; 0 if there is none.
  LogIndex snapshot_index() const { return snapshot_ ? snapshot_->index() : LogIndex(); }
  // True if the snapshots of this replica are lost. It votes and stores entries, but neither
  // applies them nor leads until it has the leader's snapshot.
  bool lacks_snapshot() const { return delivered_ + 1 < log_.first_index(); }
  // True if a peer has lost its snapshots, and this leader's newest snapshot is too old to replace
  // them.
  bool PeerNeedsNewerSnapshot() const;
  // Returns true if this replica is the leader and an entry of its term is committed. Once that
  // entry has been applied, the leader's state is current and it may serve requests.
  bool leader_serves() const;
  // True while a majority would elect this replica, but it waits for the other voters; see
  // Config::first_election_wait.
  bool waits_for_all_voters() const {
    return !has_seen_leader_ && first_election_at_ && now_ < *first_election_at_;
  }
  // Returns whether a proposal was committed or lost, as far as this replica knows.
  ProposalOutcome OutcomeOf(LogPosition proposal) const;
  // Copies the complete state, for reports. The accessors above are cheaper.
  Status GetStatus() const;
  // Returns when a majority of the voters was last heard from. This replica must be the leader.
  MonotonicTime MajorityContact() const;
  const Counters& counters() const { return counters_; }

 private:
  RaftCore(Config config, HardState hard_state, RaftLog log, std::optional<Snapshot> snapshot,
           Random random, MonotonicTime now);

  // Defined in raft_core.cc: time, terms and outgoing messages.
  void Advance(MonotonicTime now);
  bool RaisesTerm(const Admitted& in) const;
  void AdoptTerm(Term term);
  void EndRole();
  void UpdateRoleFromVoters();
  bool IsVoter() const { return log_.voters().Contains(config_.self); }
  bool IsElectable() const;
  std::optional<Rejection> Refuse(const Admitted& in) const;
  void Dispatch(Admitted& in);
  void FinishJoiningIfCaughtUp();
  void MarkUnwritten();
  std::optional<MonotonicTime> OldestWriteSince() const;
  Duration WriteLimit() const;
  bool WriteStalled() const;
  v1::RaftMessage NewMessage(const ReplicaKey& to) const;
  void Send(v1::RaftMessage message, WriteTicket after = WriteTicket());
  void Reject(Rejection rejection);
  LeadershipChange CurrentLeadership() const;

  // Defined in election.cc.
  Duration DrawTimeout();
  void AwaitElectionResult();
  bool HearsLiveLeader() const;
  void ElectionTimeout();
  void StartCampaign();
  void StartElection();
  void AddGrant(const ReplicaKey& voter, bool joining);
  bool HasAnswered(const ReplicaKey& voter) const;
  void CountAnswer(const Admitted& in, bool granted);
  void CountCampaign();
  void OnPreVoteMajority();
  bool MayCampaign() const;
  void HandleTimeoutNow(const Admitted& in);
  void HandlePreVoteRequest(const Admitted& in);
  void HandlePreVoteResponse(const Admitted& in);
  void HandleVoteRequest(const Admitted& in);
  void HandleVoteResponse(const Admitted& in);

  // Defined in follower.cc.
  std::optional<Rejection> RefuseAppend(const Admitted& in) const;
  void HandleAppendRequest(Admitted& in);
  void FollowLeader(const ReplicaKey& leader);
  void TruncateFrom(LogIndex index);
  void AnswerMismatch(const Admitted& in);
  void AnswerMatch(const Admitted& in, LogIndex last);
  void HandleSnapshotChunk(const Admitted& in);
  void Restore(Snapshot snapshot);
  v1::RaftMessage NewAppendResponse(const Admitted& in) const;
  void ObserverTick();
  void AnnounceTo(const ReplicaKey& to);

  // Defined in leader.cc.
  void BecomeLeader();
  void Resign();
  void LeaderTick();
  MonotonicTime QuorumDeadline() const;
  LogPosition AppendOwn(EntryKind kind, std::string data);
  const Progress& Peer(const ReplicaKey& voter) const;
  Progress* FindProgress(const ReplicaKey& peer);
  void UpdatePeers();
  PeerState StateOf(const Progress& progress) const;
  template <class T>
  T ReachedByVoters(T own, T (Progress::*of_peer)() const) const;
  bool IsHandOverDue() const;
  bool NeedsTransfer(const Progress& progress) const;
  bool HasNewsFor(const Progress& progress) const;
  void SendChunk(const ReplicaKey& to, Progress& progress);
  Progress* RecordAnswer(const Admitted& in, uint64_t round, LogIndex received);
  void HandleSnapshotProgress(const Admitted& in);
  void HandleAppendResponse(const Admitted& in);
  void HandleAnnouncement(const Admitted& in);
  LogIndex ResumeHint(const v1::AppendResponse& response) const;
  void AdvanceCommit();
  void ResolveReads();
  void FlushAppends();
  void FlushTo(const ReplicaKey& to, Progress& progress, bool round);
  void SendAppend(const ReplicaKey& to, Progress& progress, bool with_entries);

  const Config config_;
  Random random_;
  MonotonicTime now_;  // never decreases

  HardState hard_state_;
  bool hard_state_unwritten_ = false;
  RaftLog log_;
  // The newest snapshot. It covers all removed entries. `snapshot_unwritten_` is set while a
  // snapshot from the leader waits for the next write.
  std::optional<Snapshot> snapshot_;
  bool snapshot_unwritten_ = false;
  SnapshotReceiver incoming_;
  WritesInFlight writes_;
  // The time since which changes have been waiting for the next write; empty if there are none.
  std::optional<MonotonicTime> unwritten_since_;
  std::optional<Duration> last_write_time_;
  // The duration of a log write at the time this replica was elected. WriteLimit() grows with it,
  // so that a leader with a slow disk does not resign. It shrinks when the disk gets faster.
  Duration tolerated_write_time_;

  Role role_ = Role::kObserver;
  // The leader of the current term. Once known, it is kept until the term ends.
  std::optional<ReplicaKey> leader_;
  // The time of the leader's last message; empty if it is believed to be dead or its stream broke.
  std::optional<MonotonicTime> leader_contact_;
  MonotonicTime election_deadline_ =
      MonotonicTime::Never();  // for followers, prospectives and candidates
  MonotonicTime announce_deadline_ = MonotonicTime::Never();  // for observers
  // True once this replica has followed a leader or been one since its start.
  bool has_seen_leader_ = false;
  // The time at which this replica stops waiting for the remaining pre-votes
  // (Config::first_election_wait); empty until a majority has granted its pre-votes.
  std::optional<MonotonicTime> first_election_at_;
  uint64_t pre_vote_round_ = 0;
  int votes_without_leader_ = 0;
  // The time of each voter's last message, for GetStatus().
  std::map<NodeId, MonotonicTime> heard_at_;
  std::optional<Campaign> campaign_;      // set while prospective or candidate
  std::optional<Leadership> leadership_;  // set while leader

  LogIndex delivered_;  // the last index returned in Ready::committed
  // Collects output until TakeReady(), which adds the write, the committed entries and the
  // leadership change.
  Ready out_;
  // The last leadership change that a Ready reported.
  std::optional<LeadershipChange> announced_;
  Counters counters_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_RAFT_CORE_H_
