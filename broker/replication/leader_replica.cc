#include "broker/replication/leader_replica.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::replication {
namespace {

constexpr Duration kDelayAfterRefusal = Duration::Milliseconds(50);
// A joining follower delays commits by at most replica.lag.time.max.ms divided by this.
constexpr int kJoinWaitDivisor = 5;

}  // namespace

LeaderReplica::LeaderReplica(Config config, Start start, const LeaderLog& log, MonotonicTime now)
    : config_(config),
      log_(log),
      state_(std::move(start.state)),
      min_isr_(start.min_isr),
      flush_policy_(start.flush_policy),
      log_position_(start.log),
      epoch_start_(start.log.end),
      high_watermark_(std::min(start.high_watermark, start.log.end)),
      history_(config.replica_lag_time_max, start.log.end, now),
      next_check_(now + config.replica_lag_time_max / 2),
      last_seen_(now) {
  CHECK(InIsr(config_.self)) << "the leader must be in the ISR";
  // Replicas in the ISR get as much time to connect as any follower gets to catch up.
  for (const BrokerId broker : state_.replicas) {
    if (broker == config_.self) continue;
    followers_[broker].current_at = now;
  }
  AdvanceHighWatermark();
}

void LeaderReplica::SetLagTimeMax(Duration time, MonotonicTime now) {
  config_.replica_lag_time_max = time;
  history_.SetSpan(time);
  next_check_ = std::min(next_check_, now + time / 2);
}

// --- The leader's own log ---

absl::Status LeaderReplica::CheckAppendToAll() const {
  if (HasMinimumIsr()) return absl::OkStatus();
  return MakeError(v1::NOT_ENOUGH_REPLICAS, "the partition has ", state_.isr.size(),
                   " in-sync replicas but needs ", min_isr_,
                   " (min.insync.replicas); nothing was appended. 'conclave topic "
                   "describe' shows which replicas are missing");
}

bool LeaderReplica::TryAcknowledgeEarly(Offset end) {
  if ((IsMoving() || handover_until_) && HasMinimumIsr()) return false;
  acknowledged_early_ = std::max(acknowledged_early_, end);
  return true;
}

bool LeaderReplica::IsReadyForHandover() const {
  if (high_watermark_ >= acknowledged_early_) return true;
  if (HasMinimumIsr()) return false;
  // Nothing can be committed, so the copies must do.
  return std::ranges::all_of(followers_, [this](const auto& entry) {
    const std::optional<LogPosition>& copied = entry.second.acknowledged;
    return !InIsr(entry.first) || (copied && copied->end >= acknowledged_early_);
  });
}

bool LeaderReplica::IsFullyReplicated() const {
  if (!HasMinimumIsr() || high_watermark_ < log_position_.end) return false;
  return std::ranges::all_of(followers_, [this](const auto& entry) {
    const std::optional<LogPosition>& copied = entry.second.acknowledged;
    return !InIsr(entry.first) || (copied && Counted(*copied) >= log_position_.end);
  });
}

void LeaderReplica::Appended(Offset end, MonotonicTime now) {
  last_seen_ = now;
  CHECK_GE(end, log_position_.end);
  log_position_.end = end;
  history_.Append(end, now);
  // If unsynced records count, the append alone can commit them, for example if no follower is in
  // the ISR.
  AdvanceHighWatermark();
}

void LeaderReplica::Durable(Offset durable, MonotonicTime) {
  CHECK_LE(durable, log_position_.end);
  log_position_.durable = std::max(log_position_.durable, durable);
  AdvanceHighWatermark();
  MaybeReportSynced();
}

void LeaderReplica::AwaitCommit(AppendId append, Offset end) {
  waiting_.emplace(end, append);
  ReleaseCommitted();
}

void LeaderReplica::Forget(AppendId append) {
  for (auto it = waiting_.begin(); it != waiting_.end(); ++it) {
    if (it->second != append) continue;
    waiting_.erase(it);
    return;
  }
}

// --- Followers ---

LeaderReplica::Answer LeaderReplica::Positioned(const Position& position, MonotonicTime now) {
  if (position.leader_epoch != state_.leader_epoch) {
    const bool older = position.leader_epoch < state_.leader_epoch;
    return MakeError(older ? v1::FENCED_LEADER_EPOCH : v1::UNKNOWN_LEADER_EPOCH,
                     absl::StrCat("the follower has leader epoch ", position.leader_epoch.value(),
                                  ", but this leader has epoch ", state_.leader_epoch.value()));
  }
  const auto it = followers_.find(position.follower);
  if (it == followers_.end()) {
    return MakeError(v1::INELIGIBLE_REPLICA, "broker ", position.follower.value(),
                     " is not a replica of the partition");
  }
  Follower& follower = it->second;
  if (position.broker_epoch < follower.broker_epoch ||
      (position.broker_epoch == follower.broker_epoch && follower.session &&
       position.session <= *follower.session)) {
    return MakeError(v1::STALE_BROKER_EPOCH, "a newer fetch session has replaced this one");
  }
  if (position.broker_epoch != follower.broker_epoch) {
    // The broker has registered again, usually after a restart. It may have lost records that it
    // had acknowledged before.
    follower.acknowledged.reset();
    follower.log_start = Offset();
  }
  follower.broker_epoch = position.broker_epoch;
  follower.session = position.session;
  follower.kept_start.reset();
  follower.tombstones_expired_below = Offset();
  follower.agreed = false;
  follower.log_start = std::max(follower.log_start, position.log_start);

  if (position.needs_full_copy) return PrepareFullCopy(position.follower, follower);
  const Offset log_start = log_.local_start();
  const Offset first_batch = log_.first_batch();
  const BeginAt begin{std::max(first_batch, log_.uploaded_end())};
  // The follower lacks records that are deleted here, or its log ends in the middle of the first
  // batch of this log. Batches are copied as a whole, so the follower starts again with that one.
  if (position.log.end <= log_start && position.log.end != first_batch && log_start > Offset(0)) {
    return position.log.end > first_batch ? StartOver(follower) : begin;
  }
  // A new replica copies only what is not uploaded (KIP-1023).
  if (position.log.end == position.log_start && position.log.end < log_.uploaded_end())
    return begin;
  if (position.log.end == position.log_start) follower.tombstones_removed_since_empty = Offset();
  if (position.last_epoch != kNoEpoch) {
    const EpochEnd ours = log_.EndOfEpoch(position.last_epoch);
    // All records in this log have later leader epochs than the follower's last one, so the two
    // logs have no records in common.
    if (ours.epoch == kNoEpoch && log_start > Offset(0)) return begin;
    if (ours.epoch != position.last_epoch || position.log.end > ours.end) return ours;
  } else if (position.log.end > log_position_.end) {
    return EpochEnd{kNoEpoch, log_start};
  }
  // A follower first truncates the records that differ, because it may have to set them aside.
  if (HasMissedTombstones(follower, position.log.end)) return StartOver(follower);
  follower.agreed = true;
  follower.next = position.log.end;
  follower.sent_high_watermark = Offset(-1);
  follower.sent_round = Round();
  Acknowledged(position.follower, position.broker_epoch, position.session, position.leader_epoch,
               position.log, Round(), now);
  return Agreed{};
}

// Compaction removes the older records of a key before its tombstone. A follower that began with an
// empty log therefore needs none of the tombstones that were already removed at that time.
bool LeaderReplica::HasMissedTombstones(const Follower& follower, Offset log_end) const {
  const Offset removed_below =
      follower.tombstones_removed_since_empty.value_or(log_.tombstones_removed_below());
  return log_end < removed_below;
}

void LeaderReplica::TombstonesExpired(BrokerId broker, BrokerEpoch broker_epoch,
                                      FetchSession session, LeaderEpoch leader_epoch,
                                      Offset below) {
  if (Follower* follower = FindSession(broker, broker_epoch, session, leader_epoch))
    follower->tombstones_expired_below = below;
}

bool LeaderReplica::MayRemoveTombstonesBelow(Offset end) const {
  return std::ranges::all_of(followers_, [&](const auto& entry) {
    const Follower& follower = entry.second;
    // The follower's log can contain only records of earlier leaders, and those that this leader
    // has sent.
    const Offset greatest_log_end = std::max(follower.next, epoch_start_);
    return end <= follower.tombstones_expired_below || (!follower.agreed && end > greatest_log_end);
  });
}

void LeaderReplica::TombstonesRemoved(Offset end) {
  for (auto& [broker, follower] : followers_) {
    std::optional<Offset>& removed_below = follower.tombstones_removed_since_empty;
    if (removed_below) removed_below = std::max(*removed_below, end);
  }
}

LeaderReplica::Answer LeaderReplica::PrepareFullCopy(BrokerId broker, Follower& follower) const {
  if (Electable().contains(broker)) {
    return MakeError(v1::INELIGIBLE_REPLICA, "broker ", broker.value(),
                     " is in the ISR or the ELR, so it must not delete its log yet");
  }
  return StartOver(follower);
}

// Asks a follower to delete its log. First forgets its acknowledgements, because they could bring
// it back into the ISR after that.
LeaderReplica::BeginAt LeaderReplica::StartOver(Follower& follower) const {
  follower.acknowledged.reset();
  follower.log_start = Offset();
  return BeginAt{std::max(log_.first_batch(), log_.uploaded_end())};
}

void LeaderReplica::Acknowledged(BrokerId broker, BrokerEpoch broker_epoch, FetchSession session,
                                 LeaderEpoch leader_epoch, LogPosition log, Round round,
                                 MonotonicTime now) {
  const auto it = followers_.find(broker);
  if (it == followers_.end() || resigned_) return;
  last_seen_ = now;
  Follower& follower = it->second;
  if (leader_epoch != state_.leader_epoch || broker_epoch != follower.broker_epoch ||
      session != follower.session || !follower.agreed) {
    return;
  }
  if (log.end > follower.next || log.durable > log.end)
    return;  // The follower cannot have records that were not sent to it.
  if (round <= follower.sent_round) {
    follower.confirmed_round = std::max(follower.confirmed_round, round);
    FinishTimedRound();
  }
  follower.active_at = now;
  if (!follower.acknowledged) follower.acknowledged = LogPosition{};
  follower.acknowledged->end = std::max(follower.acknowledged->end, log.end);
  follower.acknowledged->durable = std::max(follower.acknowledged->durable, log.durable);
  follower.current_at =
      std::max(follower.current_at, history_.CurrentAt(Counted(*follower.acknowledged), now));
  if (!proposed_ && IsCandidate(broker, follower)) {
    follower.join.Update(Counted(*follower.acknowledged), std::max(high_watermark_, epoch_start_),
                         config_.replica_lag_time_max / kJoinWaitDivisor, now);
  }
  AdvanceHighWatermark();
  MaybeExpand(broker);
  MaybeReportSynced();
}

void LeaderReplica::Receiving(BrokerId broker, MonotonicTime now) {
  const auto it = followers_.find(broker);
  if (it != followers_.end() && it->second.agreed) it->second.active_at = now;
}

void LeaderReplica::LogStartMoved(BrokerId broker, BrokerEpoch broker_epoch, FetchSession session,
                                  LeaderEpoch leader_epoch, Offset log_start,
                                  std::optional<Offset> kept_start) {
  Follower* follower = FindSession(broker, broker_epoch, session, leader_epoch);
  if (follower == nullptr) return;
  follower->log_start = std::max(follower->log_start, log_start);
  follower->kept_start = kept_start;
}

LeaderReplica::Follower* LeaderReplica::FindSession(BrokerId broker, BrokerEpoch broker_epoch,
                                                    FetchSession session,
                                                    LeaderEpoch leader_epoch) {
  const auto it = followers_.find(broker);
  const bool is_current = it != followers_.end() && leader_epoch == state_.leader_epoch &&
                          broker_epoch == it->second.broker_epoch && session == it->second.session;
  return is_current ? &it->second : nullptr;
}

std::optional<std::vector<Offset>> LeaderReplica::KeptStartsOfFollowers() const {
  std::vector<Offset> starts;
  for (const auto& [broker, follower] : followers_) {
    if (!follower.kept_start) return std::nullopt;
    starts.push_back(*follower.kept_start);
  }
  return starts;
}

Offset LeaderReplica::LogStartOfIsr() const {
  Offset least = log_.log_start();
  for (const BrokerId broker : MaximalIsr()) {
    if (broker == config_.self) continue;
    const auto it = followers_.find(broker);
    least = std::min(least, it == followers_.end() ? Offset() : it->second.log_start);
  }
  return least;
}

std::vector<BrokerId> LeaderReplica::BehindLogStart(Offset offset) const {
  std::vector<BrokerId> behind;
  for (const BrokerId broker : MaximalIsr()) {
    if (broker == config_.self) continue;
    const auto it = followers_.find(broker);
    if (it == followers_.end() || it->second.log_start < offset) behind.push_back(broker);
  }
  return behind;
}

void LeaderReplica::StreamClosed(BrokerId broker, BrokerEpoch broker_epoch, FetchSession session) {
  const auto it = followers_.find(broker);
  if (it == followers_.end() || it->second.broker_epoch != broker_epoch ||
      it->second.session != session) {
    return;
  }
  it->second.agreed = false;
  if (it->second.join.is_awaited()) AdvanceHighWatermark();
}

std::optional<LeaderReplica::Feed> LeaderReplica::FeedOf(BrokerId broker) const {
  const auto it = followers_.find(broker);
  if (it == followers_.end() || !it->second.agreed) return std::nullopt;
  const Follower& follower = it->second;
  return Feed{*follower.session, follower.next, follower.acknowledged->end,
              follower.sent_high_watermark, follower.sent_round};
}

void LeaderReplica::Sent(BrokerId broker, FetchSession session, Offset next, Offset high_watermark,
                         Round round) {
  const auto it = followers_.find(broker);
  if (it == followers_.end() || it->second.session != session || !it->second.agreed) return;
  it->second.next = std::max(it->second.next, next);
  it->second.sent_high_watermark = std::max(it->second.sent_high_watermark, high_watermark);
  it->second.sent_round = std::max(it->second.sent_round, round);
}

Round LeaderReplica::ConfirmedRound() const {
  Round confirmed = round_;
  for (const BrokerId broker : Electable()) {
    if (broker == config_.self) continue;
    const auto it = followers_.find(broker);
    confirmed = std::min(confirmed, it == followers_.end() ? Round() : it->second.confirmed_round);
  }
  return confirmed;
}

void LeaderReplica::FinishTimedRound() {
  if (!timed_round_ || ConfirmedRound() < timed_round_->first) return;
  followed_at_ = timed_round_->second;
  timed_round_.reset();
}

bool LeaderReplica::RenewFollowing(MonotonicTime since, MonotonicTime now) {
  // The replica that has not answered may not be electable any more.
  FinishTimedRound();
  if (timed_round_ || WasFollowedSince(since)) return false;
  timed_round_.emplace(BeginRound(), now);
  return true;
}

bool LeaderReplica::WasFollowedSince(MonotonicTime since) const {
  return (followed_at_ && *followed_at_ >= since) || Electable().size() == 1;
}

// --- Metadata ---

void LeaderReplica::MetadataChanged(const PartitionState& state, int min_isr, MonotonicTime now) {
  CHECK_EQ(state.leader_epoch, state_.leader_epoch)
      << "a new leader epoch needs a new LeaderReplica";
  min_isr_ = min_isr;
  if (state.partition_epoch > state_.partition_epoch) ApplyRecord(state, now);
  FailIfUnderMinimum();
  AdvanceHighWatermark();
  MaybeExpandAny();
  MaybeReportSynced();
}

void LeaderReplica::ApplyRecord(const PartitionState& state, MonotonicTime now) {
  state_ = state;
  // An earlier proposal was based on an older partition record. It has already taken effect, or
  // never will.
  ForgetProposal();
  attempt_unknown_ = false;
  // Forget brokers that are no longer replicas. If one becomes a replica again, it starts with a
  // new log, so the acknowledgements of its old log must not count.
  std::erase_if(followers_, [this](const auto& follower) { return !IsReplica(follower.first); });
  for (auto& [broker, follower] : followers_) {
    if (InIsr(broker)) follower.join = {};
  }
  for (const BrokerId broker : state_.replicas) {
    if (broker == config_.self || followers_.count(broker) > 0) continue;
    followers_[broker].current_at = now;
  }
}

void LeaderReplica::SetFlushPolicy(FlushPolicy policy) {
  flush_policy_ = policy;
  AdvanceHighWatermark();
  MaybeReportSynced();
}

void LeaderReplica::SetBrokers(std::map<BrokerId, BrokerInfo> brokers, MonotonicTime) {
  brokers_ = std::move(brokers);
  MaybeExpandAny();
  MaybeReportSynced();
}

void LeaderReplica::ProposalRefused(MonotonicTime now) {
  if (!proposed_ || proposal_) return;
  if (!attempt_unknown_) {
    ForgetProposal();
    AdvanceHighWatermark();
    propose_not_before_ = now + kDelayAfterRefusal;
    next_check_ = std::min(next_check_, propose_not_before_);
    return;
  }
  // An earlier attempt to send the proposal may still be applied, so its members continue to count.
  // Proposing the current ISR increases the partition epoch, and then no earlier attempt can take
  // effect.
  proposal_ = ProposalOf({state_.isr.begin(), state_.isr.end()});
}

void LeaderReplica::ProposalOutcomeUnknown(MonotonicTime) {
  if (!proposed_ || proposal_) return;
  attempt_unknown_ = true;
  proposal_ = ProposalOf(*proposed_);
}

void LeaderReplica::Tick(MonotonicTime now) {
  last_seen_ = now;
  if (handover_until_ && now >= *handover_until_) handover_until_.reset();
  for (auto& [broker, follower] : followers_) follower.join.Expire(now);
  AdvanceHighWatermark();
  if (now < next_check_) return;
  next_check_ = now + config_.replica_lag_time_max / 2;
  MaybeShrink(now);
  MaybeExpandAny();
  MaybeReportSynced();
  MaybeHandOver(now);
}

MonotonicTime LeaderReplica::NextDeadline() const {
  if (resigned_) return MonotonicTime::Never();
  MonotonicTime next = next_check_;
  for (const auto& [broker, follower] : followers_) next = std::min(next, follower.join.deadline());
  return next;
}

void LeaderReplica::FailWaitingAppends(const absl::Status& why) {
  for (const auto& [end, append] : waiting_) released_.push_back({append, why});
  waiting_.clear();
}

void LeaderReplica::Resign() {
  resigned_ = true;
  FailWaitingAppends(MakeError(v1::LEADER_CHANGED_AFTER_APPEND,
                               "the partition got another leader before the records were "
                               "committed: they may be kept or lost; an idempotent producer may "
                               "send them again"));
  ForgetProposal();
}

// --- Results ---

std::optional<LeaderReplica::Proposal> LeaderReplica::TakeProposal() {
  return std::exchange(proposal_, std::nullopt);
}

std::vector<LeaderReplica::Released> LeaderReplica::TakeReleased() {
  return std::exchange(released_, {});
}

// --- Rules ---

bool LeaderReplica::InIsr(BrokerId broker) const {
  return std::find(state_.isr.begin(), state_.isr.end(), broker) != state_.isr.end();
}

bool LeaderReplica::IsAwaited(BrokerId broker) const {
  if (InIsr(broker) || (proposed_ && proposed_->contains(broker))) return true;
  const auto it = followers_.find(broker);
  return it != followers_.end() && IsJoining(broker, it->second);
}

bool LeaderReplica::IsReplica(BrokerId broker) const {
  return std::find(state_.replicas.begin(), state_.replicas.end(), broker) != state_.replicas.end();
}

Offset LeaderReplica::Counted(const LogPosition& log) const {
  const bool unsynced = flush_policy_ == FlushPolicy::kReplicated &&
                        state_.flush_policy == FlushPolicy::kReplicated && !proposed_synced_;
  return unsynced ? log.end : log.durable;
}

std::set<BrokerId> LeaderReplica::MaximalIsr() const {
  std::set<BrokerId> maximal(state_.isr.begin(), state_.isr.end());
  if (proposed_) maximal.insert(proposed_->begin(), proposed_->end());
  return maximal;
}

std::set<BrokerId> LeaderReplica::Electable() const {
  std::set<BrokerId> electable = MaximalIsr();
  electable.insert(state_.elr.begin(), state_.elr.end());
  return electable;
}

FlushPolicy LeaderReplica::WantedPolicy(size_t in_sync) const {
  const bool needs_all = flush_policy_ == FlushPolicy::kQuorum && (in_sync < 3 || IsMoving());
  return needs_all ? FlushPolicy::kFsync : flush_policy_;
}

bool LeaderReplica::HasLostQuorumMember() const {
  return state_.flush_policy == FlushPolicy::kQuorum && !state_.elr.empty();
}

bool LeaderReplica::MaySkipLastSync() const {
  return state_.flush_policy == FlushPolicy::kQuorum &&
         WantedPolicy(state_.isr.size()) == FlushPolicy::kQuorum && !proposed_synced_;
}

Offset LeaderReplica::QuorumEnd() const {
  Offset end = log_position_.end;
  Offset least_durable = log_position_.durable;
  for (const auto& [broker, follower] : followers_) {
    if (!InIsr(broker) && !(proposed_ && proposed_->contains(broker))) continue;
    const LogPosition& log = *follower.acknowledged;
    end = std::min({end, log.end, std::max(log.durable, least_durable)});
    least_durable = std::min(least_durable, log.durable);
  }
  return end;
}

void LeaderReplica::AdvanceHighWatermark() {
  if (resigned_ || !HasMinimumIsr() || HasLostQuorumMember()) return;
  Offset least = Counted(log_position_);
  for (const BrokerId broker : MaximalIsr()) {
    if (broker == config_.self) continue;
    const auto it = followers_.find(broker);
    // A replica in the ISR that has acknowledged nothing in this leader epoch blocks the high
    // watermark.
    if (it == followers_.end() || !it->second.acknowledged) return;
    least = std::min(least, Counted(*it->second.acknowledged));
  }
  // The disk of a replica that has not synced the records of earlier epochs may still have
  // truncated ones, with which it could win an election.
  if (least >= epoch_start_ && MaySkipLastSync()) least = QuorumEnd();
  for (const auto& [broker, follower] : followers_) {
    if (IsJoining(broker, follower)) least = std::min(least, Counted(*follower.acknowledged));
  }
  if (least <= high_watermark_) return;
  high_watermark_ = least;
  ReleaseCommitted();
  // Check whether a follower that has reached the new high watermark can join the ISR.
  MaybeExpandAny();
}

void LeaderReplica::ReleaseCommitted() {
  while (!waiting_.empty() && waiting_.begin()->first <= high_watermark_) {
    released_.push_back({waiting_.begin()->second, absl::OkStatus()});
    waiting_.erase(waiting_.begin());
  }
}

void LeaderReplica::FailIfUnderMinimum() {
  const int in_sync = static_cast<int>(state_.isr.size());
  if (in_sync >= min_isr_ || waiting_.empty()) return;
  FailWaitingAppends(MakeError(v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                               "the records are in the log, but the in-sync replicas fell to ",
                               in_sync, " of the ", min_isr_,
                               " needed before they were committed"));
}

bool LeaderReplica::IsCandidate(BrokerId broker, const Follower& follower) const {
  if (!follower.agreed || !follower.acknowledged || InIsr(broker) || !IsReplica(broker)) {
    return false;
  }
  const auto info = brokers_.find(broker);
  if (info == brokers_.end() || !info->second.eligible ||
      info->second.epoch != follower.broker_epoch) {
    return false;
  }
  if (info->second.cannot_write) {
    // A replica that is stuck at the high watermark must not take the place of one that works.
    const Offset copied = Counted(*follower.acknowledged);
    const bool is_stuck = copied <= high_watermark_ && copied < Counted(log_position_);
    if (is_stuck || HasMinimumIsr()) return false;
  }
  // A follower that still has records that were deleted here must not join the ISR. It could become
  // the leader and serve them again.
  return follower.log_start >= log_.log_start();
}

bool LeaderReplica::MayJoin(BrokerId broker, const Follower& follower) const {
  if (!IsCandidate(broker, follower)) return false;
  // The new member may complete a move, and any replica in the ISR may then become the leader.
  if (IsMoving() && HasMinimumIsr() && !IsReadyForHandover()) return false;
  // A follower that is stuck has itself stopped the high watermark. It would return at once after
  // each removal, and the partition would look healthy.
  if (Counted(*follower.acknowledged) == high_watermark_ &&
      last_seen_ - history_.CurrentAt(high_watermark_, last_seen_) >= config_.replica_lag_time_max)
    return false;
  return Counted(*follower.acknowledged) >= high_watermark_ &&
         Counted(*follower.acknowledged) >= epoch_start_;
}

void LeaderReplica::MaybeExpandAny() {
  for (const auto& [broker, follower] : followers_) MaybeExpand(broker);
}

void LeaderReplica::MaybeExpand(BrokerId broker) {
  if (proposed_ || resigned_ || last_seen_ < propose_not_before_) return;
  const auto it = followers_.find(broker);
  if (it == followers_.end() || !MayJoin(broker, it->second)) return;
  std::set<BrokerId> isr(state_.isr.begin(), state_.isr.end());
  isr.insert(broker);
  Propose(isr);
}

void LeaderReplica::MaybeShrink(MonotonicTime now) {
  if (proposed_ || resigned_) return;
  std::set<BrokerId> isr(state_.isr.begin(), state_.isr.end());
  for (auto& [broker, follower] : followers_) {
    if (follower.acknowledged && follower.agreed) {
      follower.current_at =
          std::max(follower.current_at, history_.CurrentAt(Counted(*follower.acknowledged), now));
    }
    if (now - follower.current_at >= config_.replica_lag_time_max) isr.erase(broker);
  }
  if (isr.size() < state_.isr.size()) Propose(isr);
}

bool LeaderReplica::NeedsSyncReport(size_t in_sync) const {
  return flush_policy_ != FlushPolicy::kReplicated &&
         (state_.flush_policy != WantedPolicy(in_sync) || HasLostQuorumMember());
}

bool LeaderReplica::CanReportSynced(const std::set<BrokerId>& isr) const {
  // Below the minimum ISR, replicas that have left the ISR may become the leader. It is unknown
  // what they have synced.
  if (!NeedsSyncReport(isr.size()) || !HasMinimumIsr() || static_cast<int>(isr.size()) < min_isr_)
    return false;
  // An earlier leader may have committed all records of earlier epochs. The report may also end a
  // move, which may change the leader.
  const Offset needed = std::max(high_watermark_, IsMoving() ? acknowledged_early_ : epoch_start_);
  return std::ranges::all_of(isr, [&](BrokerId broker) {
    if (broker == config_.self) return log_position_.durable >= needed;
    const auto it = followers_.find(broker);
    return it != followers_.end() && it->second.acknowledged &&
           it->second.acknowledged->durable >= needed;
  });
}

void LeaderReplica::MaybeReportSynced() {
  if (proposed_ || resigned_ || last_seen_ < propose_not_before_ ||
      !NeedsSyncReport(state_.isr.size()))
    return;
  const std::set<BrokerId> isr(state_.isr.begin(), state_.isr.end());
  if (CanReportSynced(isr)) Propose(isr);
}

bool LeaderReplica::HasNoActiveFollower(MonotonicTime now) const {
  if (HasMinimumIsr()) return false;
  const std::vector<BrokerId>& added = state_.added;
  for (const auto& [broker, follower] : followers_) {
    if (std::find(added.begin(), added.end(), broker) != added.end()) continue;
    // A follower that still sends acknowledgements is active, even if it is far behind. It will
    // catch up, however long that takes.
    const auto& heard = follower.active_at;
    if (heard && now - *heard < config_.replica_lag_time_max / 2) return false;
  }
  const std::set<BrokerId> electable = Electable();
  return std::any_of(electable.begin(), electable.end(), [this](BrokerId broker) {
    const auto info = brokers_.find(broker);
    return broker != config_.self && info != brokers_.end() && info->second.eligible;
  });
}

// Asks the controller to elect another leader if no follower has been active for some time. Perhaps
// the controller can reach this leader but the followers cannot. The partition would then accept no
// writes with acks=all until the network is repaired.
void LeaderReplica::MaybeHandOver(MonotonicTime now) {
  if (!HasNoActiveFollower(now)) {
    unfollowed_since_.reset();
  } else if (!unfollowed_since_) {
    unfollowed_since_ = now;
  } else if (!proposed_ && !resigned_ && now >= propose_not_before_) {
    unfollowed_since_ = now;
    Propose({state_.isr.begin(), state_.isr.end()});
    proposal_->hand_over = true;
  }
}

void LeaderReplica::Propose(const std::set<BrokerId>& isr) {
  proposed_ = isr;
  proposal_ = ProposalOf(isr);
}

void LeaderReplica::ForgetProposal() {
  proposed_.reset();
  proposed_synced_ = false;
  proposal_.reset();
}

LeaderReplica::Proposal LeaderReplica::ProposalOf(const std::set<BrokerId>& isr) {
  Proposal proposal;
  proposal.partition_epoch = state_.partition_epoch;
  proposal.synced = CanReportSynced(isr);
  // An earlier proposal with `synced` may still be applied, so do not reset this here.
  proposed_synced_ = proposed_synced_ || proposal.synced;
  for (const BrokerId broker : isr) {
    BrokerEpoch epoch;
    const auto info = brokers_.find(broker);
    if (info != brokers_.end()) epoch = info->second.epoch;
    // Use the broker epoch under which the follower acknowledged its position. The broker may have
    // registered again since.
    const auto follower = followers_.find(broker);
    if (follower != followers_.end() && follower->second.acknowledged) {
      epoch = follower->second.broker_epoch;
    }
    proposal.isr.push_back({broker, epoch});
  }
  return proposal;
}

}  // namespace conclave::replication
