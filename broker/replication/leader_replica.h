#ifndef CONCLAVE_BROKER_REPLICATION_LEADER_REPLICA_H_
#define CONCLAVE_BROKER_REPLICATION_LEADER_REPLICA_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/replication/isr_join_attempt.h"
#include "broker/replication/log_end_history.h"
#include "broker/replication/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::replication {

// Identifies an append that waits until it is committed. The caller chooses the id.
using AppendId = StrongInt<struct AppendIdTag, uint64_t>;

// The leader's own log. These methods only read it.
class LeaderLog {
 public:
  virtual ~LeaderLog() = default;
  // Returns the greatest leader epoch in the log that is not greater than `epoch`, and its end
  // offset. If there is none, returns kNoEpoch and the start of the first epoch, or the log end if
  // no epoch is known.
  virtual EpochEnd EndOfEpoch(LeaderEpoch epoch) const = 0;
  // The first offset that clients can read. It increases when old records are deleted.
  virtual Offset log_start() const = 0;
  // The first offset on the leader's disk. It is greater than log_start() if earlier records are
  // only in the bucket.
  virtual Offset local_start() const { return log_start(); }
  // A follower need not copy the records below this offset, because the bucket has them.
  virtual Offset uploaded_end() const { return Offset(0); }
  // The base offset of the first batch in the log. It is less than local_start() if the log starts
  // in the middle of a batch.
  virtual Offset first_batch() const = 0;
  // Compaction may have removed tombstones below this offset. It is not greater than the log end.
  virtual Offset tombstones_removed_below() const = 0;
};

// The state of one partition at its leader, during one leader epoch (KIP-101, KIP-497, KIP-841,
// KIP-903). It has no I/O; the caller passes in events and takes the results. Not thread-safe. At
// the end of the leader epoch, call Resign() and create a new object for the next one.
class LeaderReplica {
 public:
  struct Config {
    BrokerId self;
    // The leader removes a follower from the ISR if it has not had all records for this long.
    Duration replica_lag_time_max;
  };

  struct Start {
    PartitionState state;
    // The effective minimum ISR: the smaller one of min.insync.replicas and the number of replicas.
    // Replicas that a reassignment is adding do not count.
    int min_isr = 1;
    // The flush policy of the topic. Unsynced records advance the high watermark only if both this
    // and `state.flush_policy` are kReplicated.
    FlushPolicy flush_policy = FlushPolicy::kFsync;
    LogPosition log;
    // The high watermark that this replica knew as a follower, or the one from its checkpoint. Not
    // greater than log.end.
    Offset high_watermark;
  };

  // The registration of a broker. `eligible` is false if the broker is fenced or stopping, or is
  // demoted and not needed; it cannot be added to an ISR then. If `cannot_write` is true, it is
  // added only to an ISR below the minimum, because it would delay every acknowledgement.
  struct BrokerInfo {
    BrokerEpoch epoch;
    bool eligible = false;
    bool cannot_write = false;
  };

  // `log` must outlive this object.
  LeaderReplica(Config config, Start start, const LeaderLog& log, MonotonicTime now);

  // Changes Config::replica_lag_time_max. NextDeadline() may change.
  void SetLagTimeMax(Duration time, MonotonicTime now);

  // --- The leader's own log ---

  // Returns true if the committed ISR has at least the minimum size.
  bool HasMinimumIsr() const { return static_cast<int>(state_.isr.size()) >= min_isr_; }
  // Returns NOT_ENOUGH_REPLICAS if the committed ISR is below the minimum. Call this before an
  // append that asks for acks=all.
  absl::Status CheckAppendToAll() const;
  // Returns true if an append with acks=1 that ends at `end` may be acknowledged now. It must wait
  // for its commit during a reassignment and before a planned leader change, because the next
  // leader may have only the committed records.
  bool TryAcknowledgeEarly(Offset end);
  void Appended(Offset end, MonotonicTime now);
  void Durable(Offset durable, MonotonicTime now);
  // Registers an append that ends at `end`. TakeReleased() returns it when the high watermark has
  // reached `end`, or when it has failed.
  void AwaitCommit(AppendId append, Offset end);
  // Removes a registered append, because its request has timed out.
  void Forget(AppendId append);

  // --- Planned changes of the leader (docs/decisions/0062-planned-handovers.md) ---

  // The timeout of a planned leader change. After this time, appends with acks=1 stop waiting for
  // their commit.
  static constexpr Duration kHandoverTime = Duration::Seconds(30);
  // Prepares a planned leader change: appends with acks=1 now wait for their commit, as long as the
  // ISR has its minimum size.
  void PrepareHandover(MonotonicTime now) { handover_until_ = now + kHandoverTime; }
  // Returns true if all replicas in the ISR have every acknowledged record.
  bool IsReadyForHandover() const;
  // Returns true if the whole log is committed, the ISR has its minimum size, and each of its
  // replicas has acknowledged the whole log in this leader epoch.
  bool IsFullyReplicated() const;

  // --- Followers ---

  struct Position {
    BrokerId follower;
    BrokerEpoch broker_epoch;
    FetchSession session;
    LeaderEpoch leader_epoch;
    LogPosition log;
    LeaderEpoch last_epoch = kNoEpoch;
    // The follower's log start offset.
    Offset log_start{};
    // The follower has lost records and needs a full copy. It deletes its log after this leader has
    // answered BeginAt.
    bool needs_full_copy = false;
  };
  // Answer: both logs agree up to the follower's position, so the leader sends records from there.
  struct Agreed {};
  // Answer: the follower must delete its log, start an empty one at `offset` (the leader's first
  // batch), and report its position again. The leader answers this if the follower's log ends
  // before the leader's log starts, if the two logs have no leader epoch in common, if the
  // follower has missed tombstones that are removed here, or if it needs a full copy. If the
  // partition has a tier, `offset` is the end of the tier, and an empty follower gets this answer,
  // too.
  struct BeginAt {
    Offset offset;
  };
  // The answer to a follower's position. An EpochEnd means that the logs differ: the follower must
  // truncate its log to it and report its position again.
  using Answer = std::variant<Agreed, EpochEnd, BeginAt, absl::Status>;
  Answer Positioned(const Position& position, MonotonicTime now);

  // Stores what a follower has acknowledged. This can increase the high watermark, and can lead to
  // a proposal to add the follower to the ISR. Ignored unless the broker epoch, the session and the
  // leader epoch are those of the follower's last Position, and that was answered with Agreed.
  void Acknowledged(BrokerId follower, BrokerEpoch broker_epoch, FetchSession session,
                    LeaderEpoch leader_epoch, LogPosition log, Round round, MonotonicTime now);
  // Reports that a follower is still receiving a message. The follower counts as active, although
  // it cannot acknowledge the message yet.
  void Receiving(BrokerId follower, MonotonicTime now);
  // Stores the new, durable log start offset of a follower. Ignored unless the broker epoch, the
  // session and the leader epoch are those of the follower's last Position. Call this before
  // Acknowledged().
  void LogStartMoved(BrokerId follower, BrokerEpoch broker_epoch, FetchSession session,
                     LeaderEpoch leader_epoch, Offset log_start,
                     std::optional<Offset> kept_start = std::nullopt);
  // Returns, for each follower, the offset from which its disk keeps all records while tiered
  // storage is being disabled. Returns nullopt if any follower has not reported this offset in its
  // fetch session.
  std::optional<std::vector<Offset>> KeptStartsOfFollowers() const;
  // Returns the smallest log start offset that the replicas in the ISR have reported, including
  // this one. Every replica that can become the leader from the ISR has deleted all records below
  // it. A follower with a smaller log start offset cannot join the ISR.
  Offset LogStartOfIsr() const;
  // Returns the replicas in the ISR that have not reported a log start offset of at least `offset`.
  std::vector<BrokerId> BehindLogStart(Offset offset) const;
  // Reports that the stream of a fetch session is closed. The follower's acknowledgements stay
  // valid. Does nothing if the follower has started another session on a newer stream.
  void StreamClosed(BrokerId follower, BrokerEpoch broker_epoch, FetchSession session);

  // The position from which to continue sending to a follower; nullopt if the logs do not agree
  // yet, or if the stream is closed.
  struct Feed {
    FetchSession session;
    Offset next;
    Offset acknowledged;
    // The last high watermark that was sent to the follower.
    Offset sent_high_watermark;
    Round sent_round;
  };
  std::optional<Feed> FeedOf(BrokerId follower) const;
  // Reports what was sent to a follower: all batches up to `next`, a high watermark, and the number
  // of the latest request to confirm this leader.
  void Sent(BrokerId follower, FetchSession session, Offset next, Offset high_watermark,
            Round round);

  // --- Compaction (docs/decisions/0034-compaction.md) ---

  // Stores the offset below which a follower needs no tombstone. A report from an earlier fetch
  // session is ignored.
  void TombstonesExpired(BrokerId follower, BrokerEpoch broker_epoch, FetchSession session,
                         LeaderEpoch leader_epoch, Offset below);
  // Returns true if no follower needs a tombstone below `end`. A disconnected follower does not
  // count if its log ends before `end`, because it must then copy the whole log again.
  bool MayRemoveTombstonesBelow(Offset end) const;
  // Reports that compaction begins to remove the tombstones below `end`.
  void TombstonesRemoved(Offset end);

  // --- Leadership checks: is this broker still the leader? ---

  // Starts a leadership check and returns its number. The check succeeds when every other replica
  // that could be elected (see Electable) has acknowledged it. Each of them then followed this
  // leader after the check had started, so no other leader existed at that time.
  Round BeginRound() { return ++round_; }
  Round round() const { return round_; }
  // Returns the number of the latest leadership check in which all electable replicas have
  // confirmed this leader.
  Round ConfirmedRound() const;
  // Starts a check that the followers still follow this leader. WasFollowedSince() later returns
  // the result. Does nothing if such a check is running, or if WasFollowedSince(since) is true
  // already. Returns true if it has started a check.
  bool RenewFollowing(MonotonicTime since, MonotonicTime now);
  // Returns true if this replica is known to have been the only leader at some time after `since`.
  // This is the case if RenewFollowing() has started a check at or after `since` and the check has
  // succeeded, or if no other replica is electable.
  bool WasFollowedSince(MonotonicTime since) const;

  // --- Metadata ---

  // Applies a new partition record or new topic settings of the same leader epoch. Both must be
  // passed together. Otherwise a smaller ISR could commit records under the old minimum that the
  // new minimum does not allow.
  void MetadataChanged(const PartitionState& state, int min_isr, MonotonicTime now);
  // Applies the topic's flush policy. On a change from kReplicated to kFsync, only synced records
  // advance the high watermark from now on. When every replica in the ISR is synced up to the high
  // watermark, the leader proposes to the controller that kFsync takes effect.
  void SetFlushPolicy(FlushPolicy policy);
  void SetBrokers(std::map<BrokerId, BrokerInfo> brokers, MonotonicTime now);
  // Reports that the controller has refused the proposed ISR change, for example because a broker
  // is fenced or has registered again. Do not call this if the proposal was based on an old
  // partition record or epoch, because a newer record will arrive.
  void ProposalRefused(MonotonicTime now);
  // Reports that the controller's response to a proposed ISR change was lost. The proposal may have
  // been applied, or may still be applied.
  void ProposalOutcomeUnknown(MonotonicTime now);

  void Tick(MonotonicTime now);
  // The time at which Tick() has something to do.
  MonotonicTime NextDeadline() const;

  // Releases all waiting appends with this error.
  void FailWaitingAppends(const absl::Status& why);
  // Ends the leadership. All waiting appends are released with an error, because their records may
  // be committed or lost.
  void Resign();

  // --- Results ---

  struct Proposal {
    PartitionEpoch partition_epoch;
    std::vector<IsrMember> isr;
    // True if every replica in the ISR is synced up to the high watermark, so that kFsync or
    // kQuorum can take effect.
    bool synced = false;
    // True if the leader asks the controller to elect another replica, because the ISR is below its
    // minimum and no follower is active.
    bool hand_over = false;
  };
  // Returns the next ISR change to send to the controller. Each proposal is returned only once.
  std::optional<Proposal> TakeProposal();

  struct Released {
    AppendId append;
    absl::Status status;
  };
  std::vector<Released> TakeReleased();

  // --- State ---

  LeaderEpoch leader_epoch() const { return state_.leader_epoch; }
  PartitionEpoch partition_epoch() const { return state_.partition_epoch; }
  Offset high_watermark() const { return high_watermark_; }
  // Returns true if the high watermark has reached the start of this leader epoch. Before that, it
  // may be lower than the one that the previous leader has reported, so the latest committed offset
  // is unknown.
  bool IsHighWatermarkCurrent() const { return high_watermark_ >= epoch_start_; }
  Offset log_end() const { return log_position_.end; }
  const std::vector<BrokerId>& isr() const { return state_.isr; }
  bool InIsr(BrokerId broker) const;
  // Returns true if the high watermark waits for this replica: it is in the ISR or in a proposed
  // one, or is about to join; see IsrJoinAttempt.
  bool IsAwaited(BrokerId broker) const;
  bool HasProposalInFlight() const { return proposed_.has_value(); }

 private:
  struct Follower {
    BrokerEpoch broker_epoch;
    // The last fetch session of the follower; nullopt if there has been none.
    std::optional<FetchSession> session;
    bool agreed = false;
    Offset next;
    Offset sent_high_watermark;
    Round sent_round;
    Round confirmed_round;
    // The greatest position that the follower has acknowledged under `broker_epoch` in this leader
    // epoch; nullopt if it has acknowledged nothing.
    std::optional<LogPosition> acknowledged;
    // The greatest log start offset that the follower has reported under `broker_epoch`. A full
    // copy resets it.
    Offset log_start;
    std::optional<Offset> kept_start;
    // What the follower has reported in its last fetch session; see TombstonesExpired().
    Offset tombstones_expired_below;
    // The offset below which compaction has removed tombstones since this follower started with an
    // empty log. It is nullopt unless the follower started empty in this leader epoch.
    std::optional<Offset> tombstones_removed_since_empty;
    // The latest time at which the follower had all records.
    MonotonicTime current_at;
    // The time of the last acknowledgement, or of the last call of Receiving().
    std::optional<MonotonicTime> active_at;
    IsrJoinAttempt join;
  };

  void ApplyRecord(const PartitionState& state, MonotonicTime now);
  // Returns the follower if the arguments are those of its last Position; otherwise nullptr.
  Follower* FindSession(BrokerId broker, BrokerEpoch broker_epoch, FetchSession session,
                        LeaderEpoch leader_epoch);
  Answer PrepareFullCopy(BrokerId broker, Follower& follower) const;
  // Returns true if compaction may have removed a tombstone that the follower still needs to delete
  // an older record.
  bool HasMissedTombstones(const Follower& follower, Offset log_end) const;
  BeginAt StartOver(Follower& follower) const;
  bool IsReplica(BrokerId broker) const;
  // Returns the offset that counts for the high watermark: the durable offset (kFsync and kQuorum)
  // or the log end offset (kReplicated).
  Offset Counted(const LogPosition& log) const;
  // Returns the maximal ISR (KIP-497): the committed ISR and all members of a proposed one.
  std::set<BrokerId> MaximalIsr() const;
  // Returns the replicas that the controller may elect: the maximal ISR and the ELR.
  std::set<BrokerId> Electable() const;
  // Returns the flush policy that the controller sets after Proposal::synced.
  FlushPolicy WantedPolicy(size_t in_sync) const;
  // Returns true if a replica has left the ISR under kQuorum. It stays electable until the others
  // have synced everything, so nothing may be committed without it
  // (docs/decisions/0103-quorum-flush-policy.md).
  bool HasLostQuorumMember() const;
  bool MaySkipLastSync() const;
  // Returns the end of the records that the whole maximal ISR has, and that all but one have
  // synced. All must have acknowledged a position.
  Offset QuorumEnd() const;
  void AdvanceHighWatermark();
  void ReleaseCommitted();
  void FailIfUnderMinimum();
  void FinishTimedRound();
  bool IsMoving() const { return !state_.added.empty() || state_.removes_replicas; }
  // Returns true if the follower meets all conditions for joining the ISR, apart from being caught
  // up.
  bool IsCandidate(BrokerId broker, const Follower& follower) const;
  bool IsJoining(BrokerId broker, const Follower& follower) const {
    return follower.join.is_awaited() && IsCandidate(broker, follower);
  }
  bool MayJoin(BrokerId broker, const Follower& follower) const;
  void MaybeExpand(BrokerId broker);
  void MaybeExpandAny();
  void MaybeShrink(MonotonicTime now);
  // Returns true if the partition's flush policy or its ELR must change, which needs
  // Proposal::synced.
  bool NeedsSyncReport(size_t in_sync) const;
  bool CanReportSynced(const std::set<BrokerId>& isr) const;
  void MaybeReportSynced();
  // Returns true if the ISR is below its minimum and no follower is active, although another
  // replica could lead.
  bool HasNoActiveFollower(MonotonicTime now) const;
  void MaybeHandOver(MonotonicTime now);
  void Propose(const std::set<BrokerId>& isr);
  void ForgetProposal();
  Proposal ProposalOf(const std::set<BrokerId>& isr);

  Config config_;
  const LeaderLog& log_;
  PartitionState state_;
  int min_isr_;
  FlushPolicy flush_policy_;
  LogPosition log_position_;
  const Offset epoch_start_;
  Offset high_watermark_;
  // The records below this offset may have been acknowledged before their commit.
  Offset acknowledged_early_ = epoch_start_;
  std::optional<MonotonicTime> handover_until_;
  LogEndHistory history_;
  std::map<BrokerId, BrokerInfo> brokers_;
  std::map<BrokerId, Follower> followers_;

  // The proposed ISR, until the metadata shows the result.
  std::optional<std::set<BrokerId>> proposed_;
  // True while the controller may still apply a proposed switch to kFsync. Unsynced records do not
  // advance the high watermark then, even if the topic's flush policy has changed back to
  // kReplicated.
  bool proposed_synced_ = false;
  std::optional<Proposal> proposal_;
  // True if an earlier attempt to send the proposal may still be applied. The proposed members stay
  // in the maximal ISR until the partition record has changed.
  bool attempt_unknown_ = false;
  // The leader proposes no ISR change before this time. It backs off after the controller has
  // refused a change, because the metadata of this broker may be out of date.
  MonotonicTime propose_not_before_;
  MonotonicTime next_check_;
  MonotonicTime last_seen_;
  std::optional<MonotonicTime> unfollowed_since_;

  Round round_;
  // The number and the start time of the running check that the followers still follow this leader;
  // see RenewFollowing().
  std::optional<std::pair<Round, MonotonicTime>> timed_round_;
  // The start time of the last check in which the followers confirmed this leader; see
  // RenewFollowing().
  std::optional<MonotonicTime> followed_at_;
  std::multimap<Offset, AppendId> waiting_;
  std::vector<Released> released_;
  bool resigned_ = false;
};

}  // namespace conclave::replication

#endif  // CONCLAVE_BROKER_REPLICATION_LEADER_REPLICA_H_
