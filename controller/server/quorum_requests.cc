#include "controller/server/quorum_requests.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::controller {
namespace {

v1::QuorumMemberState ToProto(raft::PeerState state) {
  switch (state) {
    case raft::PeerState::kInSync:
      return v1::QUORUM_MEMBER_STATE_IN_SYNC;
    case raft::PeerState::kCatchingUp:
      return v1::QUORUM_MEMBER_STATE_CATCHING_UP;
    case raft::PeerState::kCopyingSnapshot:
      return v1::QUORUM_MEMBER_STATE_COPYING_SNAPSHOT;
    case raft::PeerState::kUnreachable:
      return v1::QUORUM_MEMBER_STATE_UNREACHABLE;
  }
  return v1::QUORUM_MEMBER_STATE_UNKNOWN;
}

v1::QuorumMember DescribeMember(const raft::Status& status, const raft::ReplicaKey& key,
                                const std::string& endpoint, MonotonicTime now) {
  v1::QuorumMember member;
  member.set_node_id(key.node.value());
  member.set_directory_id(key.directory.ToBytes());
  member.set_endpoint(endpoint);
  if (key == status.self) {
    member.set_last_index(status.last.index.value());
    member.set_last_contact_ms(0);
    if (status.leader == key) member.set_state(v1::QUORUM_MEMBER_STATE_IN_SYNC);
  }
  for (const raft::PeerStatus& peer : status.peers) {
    if (peer.key != key) continue;
    member.set_last_index(peer.match.value());
    const bool has_answered = peer.last_contact != MonotonicTime();
    member.set_state(ToProto(has_answered ? peer.state : raft::PeerState::kUnreachable));
    if (has_answered) member.set_last_contact_ms((now - peer.last_contact).milliseconds());
  }
  return member;
}

// Returns what a controller without a leader has observed.
std::string ElectionReport(const raft::RaftNode& node, const raft::Status& status) {
  std::vector<std::string> facts = {absl::StrCat("it is in term ", status.term.value())};
  for (const NodeId voter : status.silent_voters)
    facts.push_back(absl::StrCat("it does not hear from controller ", voter.value()));
  if (node.core().waits_for_all_voters())
    facts.push_back("it has just started, and waits up to 10 s for the other voters");
  if (status.votes_without_leader > 1)
    facts.push_back(absl::StrCat("it has voted in ", status.votes_without_leader,
                                 " elections without a winner"));
  if (const Duration running = node.RunningWriteTime();
      running > status.last_write_time.value_or(Duration())) {
    facts.push_back(
        absl::StrCat("a write to its disk has been running for ", running.milliseconds(), " ms"));
  } else if (status.last_write_time) {
    facts.push_back(absl::StrCat("the last write to its disk took ",
                                 status.last_write_time->milliseconds(), " ms"));
  }
  return absl::StrJoin(facts, "; ");
}

std::optional<raft::ReplicaKey> KeyOf(const v1::QuorumMemberId& id) {
  const auto directory = DirectoryId::FromBytes(id.directory_id());
  if (!directory) return std::nullopt;
  return raft::ReplicaKey{NodeId(id.node_id()), *directory};
}

}  // namespace

v1::DescribeQuorumResponse DescribeMembers(const raft::RaftNode& node, MonotonicTime now) {
  const raft::Status status = node.core().GetStatus();
  v1::DescribeQuorumResponse response;
  response.set_leader_id(status.leader ? status.leader->node.value() : kNoNode.value());
  if (!status.leader) response.set_election_report(ElectionReport(node, status));
  response.set_term(status.term.value());
  response.set_commit_index(status.commit_index.value());
  response.set_snapshot_index(node.core().snapshot_index().value());
  response.set_log_start_index(node.core().log().first_index().value());
  for (const auto& voter : status.voters.members()) {
    *response.add_voters() = DescribeMember(status, voter.key, voter.endpoint, now);
  }
  for (const raft::PeerStatus& peer : status.peers) {
    if (peer.observer)
      *response.add_observers() = DescribeMember(status, peer.key, peer.endpoint, now);
  }
  if (!status.voters.Contains(status.self)) {
    *response.add_observers() =
        DescribeMember(status, status.self, node.EndpointOf(status.self), now);
  }
  return response;
}

absl::StatusOr<v1::ChangeVotersResponse> ChangeVoters(raft::RaftNode& node,
                                                      const v1::ChangeVotersRequest& request,
                                                      MonotonicTime arrival) {
  const raft::VoterChange change{.add = KeyOf(request.add()), .remove = KeyOf(request.remove())};
  if (request.has_add() != change.add.has_value() ||
      request.has_remove() != change.remove.has_value()) {
    return MakeError(v1::INVALID_REQUEST, "a directory id must have 16 bytes");
  }
  ASSIGN_OR_RETURN(const auto waiting_for, node.ChangeVoters(change, arrival));
  v1::ChangeVotersResponse response;
  response.set_waiting_for(waiting_for);
  if (waiting_for.empty() && !node.core().log().voters().Contains(node.core().self())) {
    response.set_waiting_for("the removed controller is still the active one");
  }
  return response;
}

absl::StatusOr<v1::TransferLeaderResponse> TransferLeader(raft::RaftNode& node,
                                                          const v1::TransferLeaderRequest& request,
                                                          MonotonicTime arrival) {
  const raft::Status status = node.core().GetStatus();
  const std::string name = absl::StrCat("controller ", request.node_id());
  const auto* voter = status.voters.Find(NodeId(request.node_id()));
  if (voter == nullptr)
    return MakeError(v1::INVALID_REQUEST, name + " is not a voter; see 'conclave quorum status'");
  v1::TransferLeaderResponse response;
  const auto peer = std::ranges::find(status.peers, voter->key, &raft::PeerStatus::key);
  // The leader is not among its own peers.
  if (peer == status.peers.end()) return response;
  if (peer->state == raft::PeerState::kUnreachable) {
    return MakeError(v1::INVALID_REQUEST,
                     name + " does not answer; start it, or choose another voter");
  }
  const bool has_begun = peer->last_contact >= arrival && node.TransferLeadership(voter->key).ok();
  response.set_waiting_for(name + (has_begun ? " is being elected" : " is not in sync"));
  return response;
}

std::vector<std::string> VoterAddresses(const raft::RaftNode& node) {
  std::vector<std::string> addresses;
  for (const auto& voter : node.core().log().voters().members()) {
    if (!voter.endpoint.empty()) addresses.push_back(voter.endpoint);
  }
  return addresses;
}

}  // namespace conclave::controller
