// The part of RaftCore for votes and pre-votes (Raft 5.2, 5.4.1; Ongaro's thesis 9.6; KIP-996).
#include <glog/logging.h>

#include <algorithm>

#include "raft/core/quorum.h"
#include "raft/core/raft_core.h"

namespace conclave::raft {

Duration RaftCore::DrawTimeout() {
  return Duration::Nanoseconds(random_.Between(config_.election_timeout_min.nanoseconds(),
                                               config_.election_timeout_max.nanoseconds()));
}

// An election needs a sync of the candidate and then one of a voter. The wait doubles with each
// election that has no winner, because slow disks would otherwise let all of them time out.
void RaftCore::AwaitElectionResult() {
  constexpr int kMaxDoublings = 5;
  const int64_t factor = int64_t{1} << std::min(votes_without_leader_++, kMaxDoublings);
  election_deadline_ = now_ + DrawTimeout() * factor;
}

bool RaftCore::HearsLiveLeader() const {
  if (role_ == Role::kLeader) return true;
  return leader_contact_ && now_ < *leader_contact_ + config_.election_timeout_min;
}

// A replica with a stalled disk could not make its vote for itself durable in time.
bool RaftCore::MayCampaign() const {
  return !WriteStalled() && !lacks_snapshot() && !(hard_state_.joining && log_.voters().changed());
}

void RaftCore::ElectionTimeout() {
  if (MayCampaign()) {
    StartCampaign();
  } else {
    leader_contact_.reset();
    election_deadline_ = now_ + DrawTimeout();
  }
  // There may be a leader that does not know this replica's address, or has removed it.
  Announce();
}

void RaftCore::HandleTimeoutNow(const Admitted& in) {
  if (in.term == term() && leader_ == in.from && role_ == Role::kFollower && MayCampaign())
    StartElection();
}

// Sends pre-vote requests: would the other voters elect this replica? The term does not change.
void RaftCore::StartCampaign() {
  EndRole();
  CHECK(role_ == Role::kFollower) << "an observer must not start an election";
  role_ = Role::kProspective;
  leader_contact_.reset();
  election_deadline_ = now_ + DrawTimeout();
  ++pre_vote_round_;
  ++counters_.campaigns;
  campaign_.emplace();
  AddGrant(config_.self, hard_state_.joining);
  for (const VoterSet::Member& member : log_.voters().members()) {
    if (member.key == config_.self) continue;
    v1::RaftMessage message = NewMessage(member.key);
    v1::PreVoteRequest* request = message.mutable_pre_vote_request();
    request->set_last_term(log_.last().term.value());
    request->set_last_index(log_.last().index.value());
    request->set_round(pre_vote_round_);
    Send(std::move(message));
  }
  CountCampaign();
}

void RaftCore::StartElection() {
  // Only damaged data can contain a term this large. This replica stays in that term and starts no
  // election.
  if (term() >= kGreatestTerm) return;
  AdoptTerm(term() + 1);
  hard_state_.vote = config_.self;
  role_ = Role::kCandidate;
  AwaitElectionResult();
  ++counters_.elections;
  campaign_.emplace().own_vote = writes_.next();
  for (const VoterSet::Member& member : log_.voters().members()) {
    if (member.key == config_.self) continue;
    v1::RaftMessage message = NewMessage(member.key);
    message.mutable_vote_request()->set_last_term(log_.last().term.value());
    message.mutable_vote_request()->set_last_index(log_.last().index.value());
    Send(std::move(message));
  }
}

// Records that `voter` granted its vote.
void RaftCore::AddGrant(const ReplicaKey& voter, bool joining) {
  if (!log_.voters().Contains(voter)) return;
  if (joining && log_.voters().changed()) return;
  (joining ? campaign_->joining : campaign_->granted).insert(voter);
}

bool RaftCore::HasAnswered(const ReplicaKey& voter) const {
  return campaign_->granted.contains(voter) || campaign_->joining.contains(voter) ||
         campaign_->refused.contains(voter);
}

void RaftCore::CountAnswer(const Admitted& in, bool granted) {
  // Only the first answer of a voter counts, because messages may arrive more than once.
  if (!log_.voters().Contains(in.from) || HasAnswered(in.from)) return;
  if (granted) {
    AddGrant(in.from, in.message->joining());
  } else {
    campaign_->refused.insert(in.from);
  }
  CountCampaign();
}

// Counts the votes, and ends the pre-vote round or election if it is decided.
void RaftCore::CountCampaign() {
  if (role_ == Role::kCandidate && campaign_->own_vote <= writes_.durable()) {
    AddGrant(config_.self, hard_state_.joining);
  }
  switch (CountVotes(log_.voters().size(), campaign_->granted.size(), campaign_->joining.size(),
                     campaign_->refused.size())) {
    case VoteResult::kPending:
      return;
    case VoteResult::kLost:
      return EndRole();  // tries again after the election timeout
    case VoteResult::kWon:
      return role_ == Role::kProspective ? OnPreVoteMajority() : BecomeLeader();
  }
}

// Starts the election, unless this replica still waits for the other voters. An answer is not
// enough for that: a voter that refuses may have the only good copy of a committed entry.
void RaftCore::OnPreVoteMajority() {
  const bool is_unanimous =
      campaign_->granted.size() + campaign_->joining.size() == log_.voters().size();
  // A majority of joining voters is a new cluster, which has nothing to lose.
  const bool is_new_cluster = campaign_->granted.empty();
  if (is_unanimous || is_new_cluster) return StartElection();
  if (!first_election_at_) first_election_at_ = now_ + config_.first_election_wait;
  if (!waits_for_all_voters()) StartElection();
}

void RaftCore::HandlePreVoteRequest(const Admitted& in) {
  const v1::PreVoteRequest& request = in.message->pre_vote_request();
  const LogPosition last{.term = Term(request.last_term()),
                         .index = LogIndex(request.last_index())};
  const bool granted = in.term >= term() && last >= log_.last() && !HearsLiveLeader();
  if (!granted) ++counters_.pre_votes_refused;
  v1::RaftMessage message = NewMessage(in.from);
  message.mutable_pre_vote_response()->set_granted(granted);
  message.mutable_pre_vote_response()->set_round(request.round());
  Send(std::move(message));
}

void RaftCore::HandlePreVoteResponse(const Admitted& in) {
  const v1::PreVoteResponse& response = in.message->pre_vote_response();
  if (role_ != Role::kProspective || response.round() != pre_vote_round_) return;
  CountAnswer(in, response.granted());
}

void RaftCore::HandleVoteRequest(const Admitted& in) {
  const v1::VoteRequest& request = in.message->vote_request();
  const LogPosition last{.term = Term(request.last_term()),
                         .index = LogIndex(request.last_index())};
  const bool free = !hard_state_.vote || *hard_state_.vote == in.from;
  // An observer votes, too: it may be a new voter that lacks the entry that has added it (Ongaro's
  // thesis 4.1).
  const bool granted = in.term == term() && free && last >= log_.last();
  if (granted && !hard_state_.vote) {
    hard_state_.vote = in.from;
    hard_state_unwritten_ = true;
    MarkUnwritten();
    // After granting its vote, this replica gives the candidate a full election timeout before it
    // starts its own campaign.
    EndRole();
    AwaitElectionResult();
  }
  v1::RaftMessage message = NewMessage(in.from);
  message.mutable_vote_response()->set_granted(granted);
  Send(std::move(message));
}

void RaftCore::HandleVoteResponse(const Admitted& in) {
  if (role_ != Role::kCandidate || in.term != term()) return;
  CountAnswer(in, in.message->vote_response().granted());
}

}  // namespace conclave::raft
