#include "raft/core/raft_core.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "raft/core/quorum.h"

namespace conclave::raft {
namespace {

using Body = v1::RaftMessage::BodyCase;

absl::Status CheckConfig(const Config& config) {
  if (config.cluster_id.IsNone()) return absl::InvalidArgumentError("the cluster id is missing");
  if (config.self.node < NodeId(0) || config.self.directory.IsNone()) {
    return absl::InvalidArgumentError("the node id or the directory id is missing");
  }
  if (config.heartbeat_interval <= Duration() ||
      config.election_timeout_min <= config.heartbeat_interval ||
      config.election_timeout_max < config.election_timeout_min) {
    return absl::InvalidArgumentError(
        "the heartbeat interval must be less than the minimum election timeout, and the minimum "
        "must not exceed the maximum");
  }
  if (config.max_in_flight_appends == 0) {
    return absl::InvalidArgumentError("max_in_flight_appends must be at least 1");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<RaftCore>> RaftCore::Create(Config config, RecoveredState recovered,
                                                           Random random, MonotonicTime now) {
  RETURN_IF_ERROR(CheckConfig(config));
  ASSIGN_OR_RETURN(auto log,
                   RaftLog::Recover(std::move(recovered.entries), std::move(recovered.removed)));
  if (recovered.hard_state.term < log.last().term || recovered.hard_state.term > kGreatestTerm) {
    return absl::DataLossError(
        "the stored Raft term is older than the last entry of the stored log, or out of range");
  }
  if (recovered.snapshot && recovered.snapshot->index() + 1 < log.first_index())
    recovered.snapshot.reset();
  if (recovered.snapshot && recovered.snapshot->index() < log.first_index() &&
      !log.Holds(recovered.snapshot->prefix.last)) {
    return absl::DataLossError(
        "the snapshot contradicts the stored Raft log; it may be from another quorum");
  }
  return std::unique_ptr<RaftCore>(new RaftCore(std::move(config), recovered.hard_state,
                                                std::move(log), std::move(recovered.snapshot),
                                                std::move(random), now));
}

RaftCore::RaftCore(Config config, HardState hard_state, RaftLog log,
                   std::optional<Snapshot> snapshot, Random random, MonotonicTime now)
    : config_(std::move(config)),
      random_(std::move(random)),
      now_(now),
      hard_state_(hard_state),
      log_(std::move(log)) {
  if (snapshot) {
    // The process may have ended after it saved the snapshot, but before its next write.
    if (snapshot->prefix.last.term > term()) AdoptTerm(snapshot->prefix.last.term);
    Restore(*std::move(snapshot));
  }
  if (IsElectable()) {
    role_ = Role::kFollower;
    election_deadline_ = now_ + DrawTimeout();
  } else {
    role_ = Role::kObserver;
    announce_deadline_ = now_;
  }
}

bool RaftCore::Receive(const v1::RaftMessage& message, MonotonicTime now) {
  Advance(now);
  // The configuration may list this replica's own address among those of the other controllers.
  if (message.has_announcement() && FromProto(message.from()) == config_.self) return false;
  AdmissionResult result = Admit(config_, message);
  if (result.admitted) result.rejection = Refuse(*result.admitted);
  if (result.rejection) {
    Reject(*std::move(result.rejection));
    return false;
  }
  if (log_.voters().Contains(result.admitted->from)) heard_at_[result.admitted->from.node] = now_;
  if (RaisesTerm(*result.admitted)) AdoptTerm(result.admitted->term);
  Dispatch(*result.admitted);
  return true;
}

// Checks a well-formed message against the state of this replica.
std::optional<Rejection> RaftCore::Refuse(const Admitted& in) const {
  const auto quorum = QuorumId::FromBytes(in.message->quorum_id());
  if (quorum && !hard_state_.quorum.IsNone() && *quorum != hard_state_.quorum) {
    return Rejection{RejectionReason::kWrongQuorum, in.from,
                     absl::StrCat("the sender belongs to quorum ", quorum->ToString(),
                                  ", this controller to quorum ", hard_state_.quorum.ToString(),
                                  ". One of the two was recovered or founded again. Stop the "
                                  "controllers of the quorum that the brokers do not use")};
  }
  if (hard_state_.joining && in.message->voters_changed()) {
    return Rejection{
        RejectionReason::kFormattedAgain, in.from,
        "this directory was formatted with the initial voters, but the voters have changed since"};
  }
  if (in.message->has_append_request() || in.message->has_snapshot_chunk()) return RefuseAppend(in);
  if (RaisesTerm(in) && HearsLiveLeader() && !log_.voters().Contains(in.from)) {
    return Rejection{
        RejectionReason::kRemovedVoter, in.from,
        absl::StrCat("the sender has term ", in.term.value(), ", but term ", term().value(),
                     " has a leader. If the sender was removed from the voters, stop it")};
  }
  return std::nullopt;
}

void RaftCore::Dispatch(Admitted& in) {
  switch (in.message->body_case()) {
    case Body::kPreVoteRequest:
      return HandlePreVoteRequest(in);
    case Body::kPreVoteResponse:
      return HandlePreVoteResponse(in);
    case Body::kVoteRequest:
      return HandleVoteRequest(in);
    case Body::kVoteResponse:
      return HandleVoteResponse(in);
    case Body::kAppendRequest:
      return HandleAppendRequest(in);
    case Body::kAppendResponse:
      return HandleAppendResponse(in);
    case Body::kSnapshotChunk:
      return HandleSnapshotChunk(in);
    case Body::kSnapshotProgress:
      return HandleSnapshotProgress(in);
    case Body::kTimeoutNow:
      return HandleTimeoutNow(in);
    case Body::kLeaderHint:
      if (!leader()) AnnounceTo(FromProto(in.message->leader_hint().leader()));
      return;
    case Body::kAnnouncement:
      return HandleAnnouncement(in);
    case Body::BODY_NOT_SET:
      return;  // Admit() has refused the message
  }
}

void RaftCore::Tick(MonotonicTime now) {
  Advance(now);
  switch (role_) {
    case Role::kLeader:
      LeaderTick();
      // A removed leader that has just resigned must announce itself now.
      if (role_ == Role::kObserver) ObserverTick();
      return;
    case Role::kObserver:
      return ObserverTick();
    case Role::kFollower:
    case Role::kProspective:
    case Role::kCandidate:
      if (now_ >= election_deadline_) ElectionTimeout();
      return;
  }
}

void RaftCore::PeerStreamReset(const ReplicaKey& peer, MonotonicTime now) {
  Advance(now);
  if (Progress* progress = FindProgress(peer)) progress->Probe();
  if (role_ == Role::kLeader || leader_ != peer || !leader_contact_) return;
  leader_contact_.reset();
  if (role_ == Role::kFollower) {
    // A random delay, so that followers that notice the failure together do not split the vote.
    const Duration delay =
        Duration::Nanoseconds(random_.Between(0, config_.heartbeat_interval.nanoseconds()));
    election_deadline_ = std::min(election_deadline_, now_ + delay);
  }
  if (role_ == Role::kObserver) announce_deadline_ = now_;
}

void RaftCore::Persisted(WriteTicket ticket, MonotonicTime now) {
  Advance(now);
  if (const auto since = writes_.OldestSince(); since && ticket > writes_.durable()) {
    last_write_time_ = now_ - *since;
    if (*last_write_time_ < tolerated_write_time_ / 4)
      tolerated_write_time_ = tolerated_write_time_ / 2;
  }
  log_.MarkDurable(writes_.Complete(ticket));
  if (role_ == Role::kCandidate) CountCampaign();
  if (role_ == Role::kLeader) AdvanceCommit();
}

void RaftCore::SetQuorumId(QuorumId id, MonotonicTime now) {
  Advance(now);
  if (id.IsNone() || id == hard_state_.quorum) return;
  hard_state_.quorum = id;
  hard_state_unwritten_ = true;
  MarkUnwritten();
}

void RaftCore::SnapshotSaved(Snapshot snapshot, MonotonicTime now) {
  Advance(now);
  // A newer snapshot may have come from the leader in the meantime.
  if (snapshot.index() <= snapshot_index()) return;
  CHECK_LE(snapshot.index(), delivered_) << "a snapshot contains entries that are not committed";
  const LogIndex retained_after =
      snapshot.index() - std::min(snapshot.index().value(), config_.retained_entries);
  const LogIndex through = std::min({snapshot_index(), retained_after, log_.durable_index()});
  snapshot_ = std::move(snapshot);
  if (through < log_.first_index()) return;
  log_.Remove(log_.PrefixThrough(through));
  MarkUnwritten();
}

bool RaftCore::HasReady() const {
  if (!out_.messages.empty() || !out_.deferred.empty() || !out_.rejections.empty() ||
      !out_.reads.empty() || !out_.failed_reads.empty() || unwritten_since_.has_value() ||
      out_.restore || (delivered_ < log_.commit_index() && !lacks_snapshot()) ||
      announced_ != CurrentLeadership()) {
    return true;
  }
  if (!leadership_) return false;
  if (leadership_->round_due || IsHandOverDue()) return true;
  for (const auto& [key, progress] : leadership_->peers) {
    if (HasNewsFor(progress)) return true;
  }
  for (const auto& [key, observer] : leadership_->observers) {
    if (HasNewsFor(observer.progress)) return true;
  }
  return false;
}

Ready RaftCore::TakeReady() {
  FlushAppends();
  Ready ready = std::exchange(out_, Ready());
  if (unwritten_since_) {
    Write& write = ready.write.emplace();
    if (hard_state_unwritten_) write.hard_state = hard_state_;
    RaftLog::Unwritten unwritten = log_.TakeUnwritten();
    write.truncate_from = unwritten.truncate_from;
    write.remove = std::move(unwritten.remove);
    if (std::exchange(snapshot_unwritten_, false)) write.snapshot = snapshot_;
    write.entries = std::move(unwritten.entries);
    write.ticket = writes_.Add(log_.last_index(), hard_state_unwritten_, *unwritten_since_);
    hard_state_unwritten_ = false;
    unwritten_since_.reset();
  }
  if (delivered_ < log_.commit_index() && !lacks_snapshot()) {
    ready.committed = log_.Slice(delivered_ + 1, log_.commit_index(), config_.max_committed_bytes);
    delivered_ = ready.committed.back().index;
  }
  if (LeadershipChange current = CurrentLeadership(); announced_ != current) {
    ready.leadership = current;
    announced_ = current;
  }
  return ready;
}

MonotonicTime RaftCore::NextDeadline() const {
  switch (role_) {
    case Role::kObserver:
      return announce_deadline_;
    case Role::kFollower:
    case Role::kProspective:
    case Role::kCandidate:
      return election_deadline_;
    case Role::kLeader:
      break;
  }
  MonotonicTime deadline = std::min(leadership_->heartbeat_deadline, QuorumDeadline());
  if (const auto since = OldestWriteSince()) {
    deadline = std::min(deadline, *since + WriteLimit());
  }
  return deadline;
}

std::optional<ReplicaKey> RaftCore::leader() const {
  if (role_ == Role::kLeader) return config_.self;
  if ((role_ == Role::kFollower || role_ == Role::kObserver) && leader_contact_) return leader_;
  return std::nullopt;
}

bool RaftCore::leader_serves() const {
  return leadership_ && log_.commit_index() >= leadership_->first_index;
}

ProposalOutcome RaftCore::OutcomeOf(LogPosition proposal) const {
  if (proposal.index > log_.commit_index() || !log_.TermAt(proposal.index))
    return ProposalOutcome::kUnknown;
  return log_.Holds(proposal) ? ProposalOutcome::kCommitted : ProposalOutcome::kLost;
}

Status RaftCore::GetStatus() const {
  Status status{.self = config_.self,
                .role = role_,
                .term = term(),
                .vote = vote(),
                .leader = leader(),
                .last = log_.last(),
                .durable_index = log_.durable_index(),
                .commit_index = log_.commit_index(),
                .leader_serves = leader_serves(),
                .voters = log_.voters(),
                .voters_committed = !log_.UncommittedVoters(),
                .peers = {},
                .counters = counters_,
                .votes_without_leader = votes_without_leader_,
                .last_write_time = last_write_time_};
  for (const VoterSet::Member& member : log_.voters().members()) {
    const auto heard = heard_at_.find(member.key.node);
    const bool is_silent =
        heard == heard_at_.end() || now_ - heard->second > config_.election_timeout_max * 5;
    if (is_silent && member.key != config_.self) status.silent_voters.push_back(member.key.node);
  }
  if (!leadership_) return status;
  const auto add = [&](const ReplicaKey& key, const Progress& p, std::string endpoint,
                       bool observer) {
    status.peers.push_back({.key = key,
                            .observer = observer,
                            .endpoint = std::move(endpoint),
                            .match = p.match(),
                            .next = p.next(),
                            .probing = p.probing(),
                            .last_contact = p.has_answered() ? p.last_contact() : MonotonicTime(),
                            .joining = p.joining(),
                            .state = StateOf(p)});
  };
  for (const VoterSet::Member& member : log_.voters().members()) {
    const auto peer = leadership_->peers.find(member.key);
    if (peer != leadership_->peers.end()) add(member.key, peer->second, member.endpoint, false);
  }
  for (const auto& [key, observer] : leadership_->observers) {
    add(key, observer.progress, observer.endpoint, true);
  }
  return status;
}

void RaftCore::Advance(MonotonicTime now) { now_ = std::max(now_, now); }

bool RaftCore::RaisesTerm(const Admitted& in) const {
  if (in.term <= term()) return false;
  // Pre-vote requests and the search for the leader must not raise the term of their receiver.
  const Body body = in.message->body_case();
  return body != Body::kPreVoteRequest && body != Body::kAnnouncement && body != Body::kLeaderHint;
}

void RaftCore::AdoptTerm(Term term) {
  EndRole();
  hard_state_.term = term;
  hard_state_.vote.reset();
  hard_state_unwritten_ = true;
  MarkUnwritten();
  leader_.reset();
  leader_contact_.reset();
}

// Ends the current role: this replica becomes a follower, or an observer if it is not a voter. The
// term does not change.
void RaftCore::EndRole() {
  if (leadership_) {
    for (ReadContext context : leadership_->reads.TakeAll()) {
      out_.failed_reads.push_back(context);
    }
    leadership_.reset();
    election_deadline_ = now_ + DrawTimeout();
  }
  campaign_.reset();
  if (role_ != Role::kObserver) announce_deadline_ = now_;
  role_ = IsElectable() ? Role::kFollower : Role::kObserver;
}

// A removed voter can be elected until it knows that its removal is committed, because it may be
// the only replica with that entry (Ongaro's thesis 4.2.2). Its own vote does not count.
bool RaftCore::IsElectable() const {
  const auto change = log_.UncommittedVoters();
  return IsVoter() || (change && log_.VotersAfter(*change - 1).Contains(config_.self));
}

// Adapts the role to the voter set in the log, which may change when entries are appended,
// committed or truncated.
void RaftCore::UpdateRoleFromVoters() {
  if (IsElectable() == (role_ != Role::kObserver)) return;
  EndRole();
  election_deadline_ = role_ == Role::kFollower ? now_ + DrawTimeout() : MonotonicTime::Never();
  announce_deadline_ = role_ == Role::kObserver ? now_ : MonotonicTime::Never();
}

// Ends the joining state of this replica once it has all committed entries. That is certain if its
// log reaches the leader's commit index and the entry there has the current term.
void RaftCore::FinishJoiningIfCaughtUp() {
  if (!hard_state_.joining || log_.TermAt(log_.commit_index()) != term()) return;
  hard_state_.joining = false;
  hard_state_unwritten_ = true;
  MarkUnwritten();
}

void RaftCore::MarkUnwritten() {
  if (!unwritten_since_) unwritten_since_ = now_;
}

std::optional<MonotonicTime> RaftCore::OldestWriteSince() const {
  const auto in_flight = writes_.OldestSince();
  return in_flight ? in_flight : unwritten_since_;
}

// A replica that has won an election with a slow disk had no faster rival, so its resignation would
// not help. The limit allows three syncs: the previous one, the write's own, and one as a margin.
Duration RaftCore::WriteLimit() const {
  return std::max(config_.election_timeout_max, tolerated_write_time_ * 3);
}

bool RaftCore::WriteStalled() const {
  const auto since = OldestWriteSince();
  return since && now_ >= *since + WriteLimit();
}

v1::RaftMessage RaftCore::NewMessage(const ReplicaKey& to) const {
  v1::RaftMessage message;
  message.set_cluster_id(config_.cluster_id.ToBytes());
  *message.mutable_from() = ToProto(config_.self);
  *message.mutable_to() = ToProto(to);
  message.set_endpoint(config_.endpoint);
  if (!hard_state_.quorum.IsNone()) message.set_quorum_id(hard_state_.quorum.ToBytes());
  message.set_voters_changed(log_.VotersAfter(log_.commit_index()).changed());
  message.set_term(term().value());
  message.set_joining(hard_state_.joining);
  return message;
}

// Sends the message, but not before the write `after`, the term in the message and this replica's
// vote in that term are durable.
void RaftCore::Send(v1::RaftMessage message, WriteTicket after) {
  if (hard_state_unwritten_) {
    after = std::max(after, writes_.next());
  } else if (const auto ticket = writes_.HardStateTicket()) {
    after = std::max(after, *ticket);
  }
  if (after > writes_.durable()) {
    out_.deferred.push_back({after, std::move(message)});
  } else {
    out_.messages.push_back(std::move(message));
  }
}

void RaftCore::Reject(Rejection rejection) {
  ++counters_.rejections[static_cast<size_t>(rejection.reason)];
  if (out_.rejections.size() < config_.max_rejections) {
    out_.rejections.push_back(std::move(rejection));
  }
}

LeadershipChange RaftCore::CurrentLeadership() const {
  return {.role = role_, .term = term(), .leader = leader()};
}

}  // namespace conclave::raft
