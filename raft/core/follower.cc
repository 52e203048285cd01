// The part of RaftCore that handles appends and snapshots on followers and observers (Raft 5.3 and
// 7).
#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/core/raft_core.h"

namespace conclave::raft {

// Returns a rejection if no correct leader of this cluster can have sent the append.
std::optional<Rejection> RaftCore::RefuseAppend(const Admitted& in) const {
  if (in.term < term()) return std::nullopt;  // HandleAppendRequest() answers with the current term
  if (in.term == term() && (role_ == Role::kLeader || (leader_ && *leader_ != in.from))) {
    return Rejection{RejectionReason::kSecondLeader, in.from,
                     absl::StrCat("node ", leader_->node.value(), " leads term ", term().value())};
  }
  const auto contradicts = [&](LogPosition p) {
    return p.index <= log_.commit_index() && !log_.Matches(p);
  };
  const auto refusal = [&](LogPosition p) {
    return Rejection{
        RejectionReason::kContradictsCommitted, in.from,
        absl::StrCat("the append has term ", p.term.value(), " at committed index ",
                     p.index.value(), ", this replica has term ", log_.TermAt(p.index)->value(),
                     " (commit index ", log_.commit_index().value(), ")")};
  };
  if (contradicts(in.prev)) return refusal(in.prev);
  for (const Entry& entry : in.entries) {
    if (entry.index > log_.commit_index()) break;
    if (contradicts(entry.position())) return refusal(entry.position());
  }
  return std::nullopt;
}

void RaftCore::HandleAppendRequest(Admitted& in) {
  if (in.term < term()) return Send(NewAppendResponse(in));
  FollowLeader(in.from);
  if (!log_.Matches(in.prev)) return AnswerMismatch(in);

  const LogIndex last = in.prev.index + in.entries.size();
  // Entries that are already in the log stay. The append may be an old one that arrives late, so
  // entries after it must not be truncated.
  auto entry = in.entries.begin();
  while (entry != in.entries.end() && log_.Matches(entry->position())) ++entry;
  if (entry != in.entries.end()) {
    if (entry->index <= log_.last_index()) TruncateFrom(entry->index);
    for (; entry != in.entries.end(); ++entry) log_.Append(std::move(*entry));
    MarkUnwritten();
  }
  const LogIndex committed(in.message->append_request().commit_index());
  log_.CommitTo(std::min(committed, last));
  UpdateRoleFromVoters();
  if (committed <= last) FinishJoiningIfCaughtUp();
  AnswerMatch(in, last);
}

void RaftCore::HandleSnapshotChunk(const Admitted& in) {
  if (in.term < term()) return Send(NewAppendResponse(in));
  FollowLeader(in.from);
  // A late chunk must not take the application back to an older state.
  const bool is_needed =
      lacks_snapshot() ? in.prev.index + 1 >= log_.first_index() : !log_.Matches(in.prev);
  if (!is_needed) return AnswerMatch(in, in.prev.index);
  std::optional<Snapshot> snapshot = incoming_.Add(in.message->snapshot_chunk());
  if (!snapshot) {
    v1::RaftMessage message = NewMessage(in.from);
    message.mutable_snapshot_progress()->set_index(in.prev.index.value());
    message.mutable_snapshot_progress()->set_received(incoming_.received());
    message.mutable_snapshot_progress()->set_round(in.round);
    return Send(std::move(message));
  }
  ++counters_.snapshots_installed;
  Restore(*std::move(snapshot));
  snapshot_unwritten_ = true;
  MarkUnwritten();
  UpdateRoleFromVoters();
  AnswerMatch(in, in.prev.index);
}

// Continues from a snapshot. The log stays if it contains the snapshot's last entry, because this
// replica may have acknowledged the entries after it (Raft, figure 13).
void RaftCore::Restore(Snapshot snapshot) {
  if (!log_.Matches(snapshot.prefix.last)) {
    if (log_.commit_index() < log_.last_index()) TruncateFrom(log_.commit_index() + 1);
    log_.Remove(snapshot.prefix);
    MarkUnwritten();
  }
  log_.CommitTo(snapshot.index());
  delivered_ = snapshot.index();
  out_.restore = snapshot;
  snapshot_ = std::move(snapshot);
}

// Returns a refusal, which the caller may complete. The rounds and attempts of an old term mean
// nothing now.
v1::RaftMessage RaftCore::NewAppendResponse(const Admitted& in) const {
  v1::RaftMessage message = NewMessage(in.from);
  v1::AppendResponse* response = message.mutable_append_response();
  if (lacks_snapshot()) response->set_needs_snapshot(log_.first_index().value() - 1);
  if (in.term < term()) return message;
  response->set_round(in.round);
  response->set_attempt(in.message->append_request().attempt());
  return message;
}

void RaftCore::FollowLeader(const ReplicaKey& leader) {
  if (role_ == Role::kProspective || role_ == Role::kCandidate) EndRole();
  leader_ = leader;
  has_seen_leader_ = true;
  votes_without_leader_ = 0;
  tolerated_write_time_ = Duration();
  leader_contact_ = now_;
  if (role_ == Role::kFollower) election_deadline_ = now_ + DrawTimeout();
}

void RaftCore::TruncateFrom(LogIndex index) {
  ++counters_.truncations;
  log_.TruncateFrom(index);
  writes_.Truncated(index);
  MarkUnwritten();
  // Drops responses that wait for a write, if they would confirm entries that the next write
  // removes.
  std::erase_if(out_.deferred, [&](const DeferredMessage& deferred) {
    return deferred.message.has_append_response() &&
           LogIndex(deferred.message.append_response().match_index()) >= index;
  });
}

// Refuses an append whose previous entry is not in the log. The response tells the leader where to
// continue in one step (end of Raft 5.3): at the first index of the conflicting term, or after the
// last entry if this log is too short.
void RaftCore::AnswerMismatch(const Admitted& in) {
  v1::RaftMessage message = NewAppendResponse(in);
  v1::AppendResponse* response = message.mutable_append_response();
  response->set_rejected_index(in.prev.index.value());
  if (in.prev.index > log_.last_index()) {
    response->set_conflict_index(log_.last_index().value() + 1);
  } else {
    response->set_conflict_term(log_.TermAt(in.prev.index)->value());
    response->set_conflict_index(log_.FirstOfTermAt(in.prev.index).value());
  }
  Send(std::move(message));
}

// Accepts an append after which the log equals the leader's through `last`.
void RaftCore::AnswerMatch(const Admitted& in, LogIndex last) {
  v1::RaftMessage message = NewAppendResponse(in);
  v1::AppendResponse* response = message.mutable_append_response();
  response->set_accepted(true);
  response->set_received_index(last.value());
  const bool heartbeat = in.message->append_request().entries_size() == 0;
  if (heartbeat || last <= log_.durable_index()) {
    // Answers at once and confirms only what is durable, so that the leader does not mistake a slow
    // disk for a dead replica.
    response->set_match_index(std::min(last, log_.durable_index()).value());
    return Send(std::move(message));
  }
  response->set_match_index(last.value());
  Send(std::move(message), writes_.TicketFor(last).value_or(writes_.next()));
}

// Announces this observer to the known controllers unless it has a leader.
void RaftCore::ObserverTick() {
  if (now_ < announce_deadline_) return;
  if (leader_contact_ && now_ < *leader_contact_ + config_.election_timeout_max) {
    announce_deadline_ = *leader_contact_ + config_.election_timeout_max;
    return;
  }
  leader_contact_.reset();
  announce_deadline_ = now_ + config_.election_timeout_min;
  Announce();
}

void RaftCore::Announce() {
  // The messages name no directory, because a node may have got a new one that this log lacks.
  std::set<NodeId> nodes(config_.bootstrap_nodes.begin(), config_.bootstrap_nodes.end());
  for (const VoterSet::Member& member : log_.voters().members()) nodes.insert(member.key.node);
  if (leader_) nodes.insert(leader_->node);
  if (IsVoter()) nodes.erase(config_.self.node);
  for (const NodeId node : nodes) AnnounceTo({node, DirectoryId()});
}

void RaftCore::AnnounceTo(const ReplicaKey& to) {
  v1::RaftMessage message = NewMessage(to);
  message.mutable_announcement();
  Send(std::move(message));
}

}  // namespace conclave::raft
