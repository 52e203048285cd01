// The leader's part of RaftCore (Raft 5.3, 5.4.2 and 8; Ongaro's thesis 6.2 and 6.4).
#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "raft/core/commit_rule.h"
#include "raft/core/quorum.h"
#include "raft/core/raft_core.h"
#include "raft/core/voter_change.h"

namespace conclave::raft {
namespace {

// Returns true if the answer shows that the peer has lost entries that it had confirmed. A late
// answer may look the same; the leader then only probes the peer again.
bool ShowsLostEntries(const v1::RaftMessage& answer, const Progress& progress) {
  if (progress.match() == LogIndex(0)) return false;
  // The peer's disk was replaced.
  if (answer.joining() && !progress.joining()) return true;
  const v1::AppendResponse& response = answer.append_response();
  return !response.accepted() && response.attempt() == progress.attempt() &&
         LogIndex(response.rejected_index()) <= progress.match();
}

}  // namespace

void RaftCore::BecomeLeader() {
  CHECK(!leader_) << "term " << term() << " has two leaders: " << *leader_ << " and this replica";
  campaign_.reset();
  role_ = Role::kLeader;
  leader_ = config_.self;
  has_seen_leader_ = true;
  votes_without_leader_ = 0;
  tolerated_write_time_ = last_write_time_.value_or(Duration());
  ++counters_.elections_won;
  Leadership& leadership = leadership_.emplace();
  leadership.heartbeat_deadline = now_ + config_.heartbeat_interval;
  UpdatePeers();
  for (LogIndex i = log_.commit_index() + 1; i <= log_.last_index(); ++i) {
    leadership.uncommitted_bytes += log_.At(i).Bytes();
  }
  leadership.first_index = AppendOwn(EntryKind::kNoop, "").index;
}

// Makes the peers follow the voter set. A removed voter becomes an observer, so that it learns of
// its removal.
void RaftCore::UpdatePeers() {
  auto& peers = leadership_->peers;
  auto& observers = leadership_->observers;
  for (const VoterSet::Member& member : log_.VotersAfter(log_.commit_index()).members()) {
    if (log_.voters().Contains(member.key)) continue;
    if (auto peer = peers.extract(member.key)) {
      observers.emplace(member.key, Observer{std::move(peer.mapped()), member.endpoint});
    }
  }
  for (const VoterSet::Member& member : log_.voters().members()) {
    if (member.key == config_.self) continue;
    auto observer = observers.extract(member.key);
    peers.emplace(member.key, observer ? std::move(observer.mapped().progress)
                                       : Progress(log_.last_index() + 1, now_));
  }
}

absl::StatusOr<LogPosition> RaftCore::ProposeVoters(const VoterSet& voters, MonotonicTime now) {
  Advance(now);
  // Until an entry of this term is committed, a change of an earlier leader that this log lacks
  // could still be committed.
  if (!leader_serves() || leadership_->hand_over) {
    return absl::FailedPreconditionError("the leadership of the quorum is changing");
  }
  if (log_.UncommittedVoters()) {
    return absl::FailedPreconditionError("another change of the voters is not committed yet");
  }
  RETURN_IF_ERROR(CheckSuccession(log_.voters(), voters));
  const LogPosition position = AppendOwn(EntryKind::kVoters, voters.Serialize());
  UpdatePeers();
  return position;
}

absl::Status RaftCore::TransferLeadership(const ReplicaKey& successor, MonotonicTime now) {
  Advance(now);
  if (!leadership_) return absl::FailedPreconditionError("this replica is not the leader");
  if (!leadership_->peers.contains(successor) || StateOf(Peer(successor)) != PeerState::kInSync) {
    return absl::FailedPreconditionError(
        absl::StrCat("controller ", successor.node.value(), " is not in sync or does not answer"));
  }
  if (!leadership_->hand_over)
    leadership_->hand_over = {successor, now_ + config_.heartbeat_interval};
  return absl::OkStatus();
}

bool RaftCore::IsHandOverDue() const {
  if (!leadership_->hand_over) return false;
  const auto& [successor, deadline] = *leadership_->hand_over;
  return now_ >= deadline ||
         (delivered_ == log_.last_index() && Peer(successor).match() == log_.last_index());
}

void RaftCore::StepDown(MonotonicTime now) {
  Advance(now);
  if (leadership_) Resign();
}

PeerState RaftCore::StateOf(const Progress& progress) const {
  if (now_ >= progress.last_contact() + config_.election_timeout_max)
    return PeerState::kUnreachable;
  if (NeedsTransfer(progress) || progress.needs_snapshot() > LogIndex())
    return PeerState::kCopyingSnapshot;
  const LogIndex needed = std::max(leadership_->first_index, leadership_->recent_commits[0]);
  return progress.match() >= needed && !progress.joining() ? PeerState::kInSync
                                                           : PeerState::kCatchingUp;
}

bool RaftCore::PeerNeedsNewerSnapshot() const {
  if (!leadership_) return false;
  const auto needs = [this](const Progress& progress) {
    return snapshot_index() < progress.needs_snapshot() && progress.needs_snapshot() <= delivered_;
  };
  return std::ranges::any_of(leadership_->peers,
                             [&](const auto& peer) { return needs(peer.second); }) ||
         std::ranges::any_of(leadership_->observers,
                             [&](const auto& peer) { return needs(peer.second.progress); });
}

// Gives up the leadership and becomes a follower in the same term. This replica still takes part in
// the next election, because it may be the only one that can win it.
void RaftCore::Resign() {
  EndRole();
  leader_contact_.reset();
}

void RaftCore::LeaderTick() {
  if (WriteStalled()) {
    ++counters_.stall_resignations;
    return Resign();
  }
  if (now_ >= QuorumDeadline()) {
    ++counters_.quorum_resignations;
    return Resign();
  }
  if (now_ < leadership_->heartbeat_deadline) return;
  leadership_->heartbeat_deadline = now_ + config_.heartbeat_interval;
  leadership_->round_due = true;
  leadership_->recent_commits = {leadership_->recent_commits[1], log_.commit_index()};
  std::erase_if(leadership_->observers, [&](const auto& entry) {
    return now_ >= entry.second.progress.last_contact() + config_.observer_silence;
  });
}

// Returns the time at which this leader has to resign unless more voters answer: one election
// timeout after a majority of the voters was last heard from.
MonotonicTime RaftCore::QuorumDeadline() const {
  return MajorityContact() + config_.election_timeout_max;
}

MonotonicTime RaftCore::MajorityContact() const {
  std::vector<MonotonicTime> contacts;
  for (const VoterSet::Member& member : log_.voters().members()) {
    contacts.push_back(member.key == config_.self ? now_ : Peer(member.key).last_contact());
  }
  return ReachedByMajority(std::move(contacts));
}

absl::StatusOr<LogPosition> RaftCore::Propose(std::string data, MonotonicTime now) {
  Advance(now);
  if (!leadership_) return absl::FailedPreconditionError("this replica is not the leader");
  if (data.size() > config_.max_proposal_bytes) {
    return absl::InvalidArgumentError(absl::StrCat("the proposal has ", data.size(),
                                                   " bytes; the limit is ",
                                                   config_.max_proposal_bytes, " bytes"));
  }
  if (leadership_->uncommitted_bytes + data.size() > config_.max_uncommitted_bytes) {
    return absl::ResourceExhaustedError(absl::StrCat(
        leadership_->uncommitted_bytes, " bytes are waiting to be committed; retry later"));
  }
  return AppendOwn(EntryKind::kData, std::move(data));
}

LogPosition RaftCore::AppendOwn(EntryKind kind, std::string data) {
  Entry entry{.index = log_.last_index() + 1,
              .term = term(),
              .kind = kind,
              .data = std::make_shared<const std::string>(std::move(data))};
  const LogPosition position = entry.position();
  leadership_->uncommitted_bytes += entry.Bytes();
  log_.Append(std::move(entry));
  MarkUnwritten();
  return position;
}

absl::Status RaftCore::ReadIndex(ReadContext context, MonotonicTime now) {
  Advance(now);
  if (!leadership_) return absl::FailedPreconditionError("this replica is not the leader");
  if (leadership_->reads.size() >= config_.max_pending_reads) {
    return absl::ResourceExhaustedError(absl::StrCat(
        leadership_->reads.size(), " reads are waiting for a heartbeat round; retry later"));
  }
  // Answers to earlier rounds do not prove that this replica is still the leader now.
  leadership_->reads.Add(context, log_.commit_index(), leadership_->round + 1);
  leadership_->round_due = true;
  return absl::OkStatus();
}

const Progress& RaftCore::Peer(const ReplicaKey& voter) const {
  const auto peer = leadership_->peers.find(voter);
  CHECK(peer != leadership_->peers.end())
      << "the leader has no replication state for voter " << voter;
  return peer->second;
}

Progress* RaftCore::FindProgress(const ReplicaKey& peer) {
  if (!leadership_) return nullptr;
  if (const auto it = leadership_->peers.find(peer); it != leadership_->peers.end()) {
    return &it->second;
  }
  const auto it = leadership_->observers.find(peer);
  return it == leadership_->observers.end() ? nullptr : &it->second.progress;
}

// Records that the sender is alive and follows this leader. Returns its progress, or nullptr if the
// answer must be ignored.
Progress* RaftCore::RecordAnswer(const Admitted& in, uint64_t round, LogIndex received) {
  Progress* progress = FindProgress(in.from);
  if (progress == nullptr || in.term < term()) return nullptr;
  if (received > log_.last_index() || round > leadership_->round) {
    Reject({RejectionReason::kMalformed, in.from,
            absl::StrCat("the response is for an append that was never sent: index ",
                         received.value(), " of ", log_.last_index().value(), ", round ", round,
                         " of ", leadership_->round)});
    return nullptr;
  }
  if (ShowsLostEntries(*in.message, *progress)) *progress = Progress(log_.last_index() + 1, now_);
  progress->SetJoining(in.message->joining());
  progress->RecordResponse(round, now_);
  return progress;
}

void RaftCore::HandleSnapshotProgress(const Admitted& in) {
  const v1::SnapshotProgress& answer = in.message->snapshot_progress();
  Progress* progress = RecordAnswer(in, answer.round(), LogIndex(answer.index()));
  if (progress == nullptr) return;
  if (progress->transfer()) progress->transfer()->Handle(answer);
  ResolveReads();
}

void RaftCore::HandleAppendResponse(const Admitted& in) {
  const v1::AppendResponse& response = in.message->append_response();
  Progress* progress = RecordAnswer(in, response.round(), LogIndex(response.received_index()));
  if (progress == nullptr) return;
  progress->SetNeedsSnapshot(LogIndex(response.needs_snapshot()));
  if (response.accepted()) {
    progress->Accepted(LogIndex(response.match_index()), LogIndex(response.received_index()));
    AdvanceCommit();
  } else {
    progress->Rejected(LogIndex(response.rejected_index()), ResumeHint(response),
                       response.attempt());
  }
  ResolveReads();
}

// Returns the index before which the two logs may be equal, from the conflict in the response (end
// of Raft 5.3).
LogIndex RaftCore::ResumeHint(const v1::AppendResponse& response) const {
  const LogIndex conflict_index(response.conflict_index());
  if (response.conflict_term() == 0) return conflict_index;
  const LogIndex ours = log_.LastAtOrBelow(Term(response.conflict_term()));
  const bool has_term =
      ours >= conflict_index && log_.TermAt(ours)->value() == response.conflict_term();
  // If this log has the peer's conflicting term, the logs may be equal up to the last entry of that
  // term here. If it lacks the term, none of the peer's entries of that term can be equal.
  return has_term ? ours + 1 : conflict_index;
}

void RaftCore::HandleAnnouncement(const Admitted& in) {
  if (!leadership_ && leader_ != in.from && HearsLiveLeader()) {
    v1::RaftMessage message = NewMessage(in.from);
    *message.mutable_leader_hint()->mutable_leader() = ToProto(*leader_);
    return Send(std::move(message));
  }
  if (!leadership_ || log_.voters().Contains(in.from)) return;
  const std::string& endpoint = in.message->endpoint();
  if (const auto it = leadership_->observers.find(in.from); it != leadership_->observers.end()) {
    it->second.endpoint = endpoint;
    it->second.progress.RecordResponse(0, now_);
    it->second.progress.Probe();
    return;
  }
  if (leadership_->observers.size() >= config_.max_observers) {
    return Reject({RejectionReason::kTooManyObservers, in.from,
                   absl::StrCat("this leader already has ", config_.max_observers,
                                " observers, the maximum")});
  }
  // Replication to a new observer starts at the last entry and not after it, so that the leader has
  // an entry to send at once.
  leadership_->observers.emplace(in.from, Observer{Progress(log_.last_index(), now_), endpoint});
}

// Returns the greatest value that a quorum of the current voters has reached.
template <class T>
T RaftCore::ReachedByVoters(T own, T (Progress::*of_peer)() const) const {
  VoterValues<T> values;
  if (IsVoter()) values.Add(hard_state_.joining, own);
  for (const auto& [key, peer] : leadership_->peers) {
    const bool counts = !peer.joining() || !log_.voters().changed();
    values.Add(peer.joining(), counts ? (peer.*of_peer)() : T());
  }
  return ReachedByQuorum(values);
}

void RaftCore::AdvanceCommit() {
  const LogIndex before = log_.commit_index();
  log_.CommitTo(
      NextCommitIndex(log_, ReachedByVoters(log_.durable_index(), &Progress::match), term()));
  FinishJoiningIfCaughtUp();
  for (LogIndex i = before + 1; i <= log_.commit_index(); ++i) {
    leadership_->uncommitted_bytes -= log_.At(i).Bytes();
  }
  if (log_.commit_index() > before) ResolveReads();
  if (IsElectable() || leadership_->hand_over) return;
  // The removal of this leader is committed.
  const auto furthest = std::ranges::max_element(
      leadership_->peers, {}, [](const auto& peer) { return peer.second.match(); });
  leadership_->hand_over = {furthest->first, now_ + config_.heartbeat_interval};
}

void RaftCore::ResolveReads() {
  if (leadership_->reads.empty() || !leader_serves()) return;
  const uint64_t answered = ReachedByVoters(leadership_->round, &Progress::answered_round);
  auto confirmed = leadership_->reads.TakeConfirmed(answered, leadership_->first_index);
  std::move(confirmed.begin(), confirmed.end(), std::back_inserter(out_.reads));
}

void RaftCore::FlushAppends() {
  if (!leadership_) return;
  const bool round = std::exchange(leadership_->round_due, false);
  if (round) ++leadership_->round;
  for (auto& [key, progress] : leadership_->peers) FlushTo(key, progress, round);
  for (auto& [key, observer] : leadership_->observers) FlushTo(key, observer.progress, round);
  if (round) ResolveReads();  // a leader without peers is a quorum by itself
  if (!IsHandOverDue()) return;
  v1::RaftMessage message = NewMessage(leadership_->hand_over->successor);
  message.mutable_timeout_now();
  Send(std::move(message));
  Resign();
}

// Returns true if the peer must get this leader's snapshot before further entries.
bool RaftCore::NeedsTransfer(const Progress& progress) const {
  return progress.next() < log_.first_index() ||
         (progress.needs_snapshot() > LogIndex() && progress.needs_snapshot() <= snapshot_index());
}

// Returns true if the peer should get a message before the next round.
bool RaftCore::HasNewsFor(const Progress& progress) const {
  if (NeedsTransfer(progress)) return !progress.transfer() || progress.transfer()->is_requested();
  return (progress.CanSend(config_.max_in_flight_appends) &&
          progress.next() <= log_.last_index()) ||
         (!progress.probing() &&
          progress.sent_commit() < std::min(log_.commit_index(), progress.next() - 1));
}

void RaftCore::SendChunk(const ReplicaKey& to, Progress& progress) {
  // A transfer continues with an older snapshot for as long as the log has the entries after it.
  const LogIndex needed =
      std::max(log_.first_index() - 1, std::min(progress.needs_snapshot(), snapshot_index()));
  if (!progress.transfer() || progress.transfer()->index() < needed)
    progress.transfer().emplace(*snapshot_);
  v1::RaftMessage message = NewMessage(to);
  *message.mutable_snapshot_chunk() =
      progress.transfer()->Next(leadership_->round, config_.max_append_bytes);
  Send(std::move(message));
}

void RaftCore::FlushTo(const ReplicaKey& to, Progress& progress, bool round) {
  if (NeedsTransfer(progress)) {
    if (round || HasNewsFor(progress)) SendChunk(to, progress);
    return;
  }
  progress.transfer().reset();
  bool sent = false;
  while (progress.next() <= log_.last_index() && progress.CanSend(config_.max_in_flight_appends)) {
    SendAppend(to, progress, /*with_entries=*/true);
    sent = true;
  }
  if (!sent && (round || HasNewsFor(progress))) SendAppend(to, progress, /*with_entries=*/false);
}

void RaftCore::SendAppend(const ReplicaKey& to, Progress& progress, bool with_entries) {
  v1::RaftMessage message = NewMessage(to);
  v1::AppendRequest* append = message.mutable_append_request();
  const LogIndex prev = progress.next() - 1;
  append->set_prev_index(prev.value());
  append->set_prev_term(log_.TermAt(prev)->value());
  append->set_commit_index(log_.commit_index().value());
  append->set_round(leadership_->round);
  append->set_attempt(progress.attempt());
  LogIndex last = prev;
  if (with_entries) {
    for (const Entry& entry :
         log_.Slice(progress.next(), log_.last_index(), config_.max_append_bytes)) {
      *append->add_entries() = ToProto(entry);
      last = entry.index;
    }
  }
  progress.Sent(last, log_.commit_index());
  ++counters_.appends_sent;
  Send(std::move(message));
}

}  // namespace conclave::raft
