#ifndef CONCLAVE_RAFT_CORE_STATUS_H_
#define CONCLAVE_RAFT_CORE_STATUS_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/time.h"
#include "raft/core/rejection.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {

// Counts events since the core was created.
struct Counters {
  uint64_t campaigns = 0;          // pre-vote rounds that this replica started
  uint64_t pre_votes_refused = 0;  // pre-votes that this replica refused to others
  uint64_t elections = 0;          // terms in which this replica was a candidate
  uint64_t elections_won = 0;
  uint64_t quorum_resignations = 0;  // resignations because a majority was silent
  uint64_t stall_resignations = 0;   // resignations because a local write was too slow
  uint64_t truncations = 0;
  uint64_t snapshots_installed = 0;  // snapshots that came from a leader
  uint64_t appends_sent = 0;         // appends with and without entries
  std::array<uint64_t, kRejectionReasons> rejections{};
};

// The outcome of a proposal. It is kUnknown until an entry with the proposal's index is committed
// on this replica, even if this replica's log no longer contains the proposal: another replica may
// still have it and commit it. It is kUnknown again once a snapshot has replaced that entry.
enum class ProposalOutcome { kUnknown, kCommitted, kLost };

enum class PeerState { kInSync, kCatchingUp, kCopyingSnapshot, kUnreachable };

struct PeerStatus {
  ReplicaKey key;
  bool observer = false;
  std::string endpoint;
  LogIndex match;
  LogIndex next;
  bool probing = false;
  // The time of the peer's last answer; MonotonicTime() if it has not answered this leader.
  MonotonicTime last_contact;
  bool joining = false;
  PeerState state = PeerState::kUnreachable;
};

struct Status {
  ReplicaKey self;
  Role role = Role::kObserver;
  Term term;
  std::optional<ReplicaKey> vote;
  std::optional<ReplicaKey> leader;
  LogPosition last;
  LogIndex durable_index;
  LogIndex commit_index;
  bool leader_serves = false;
  VoterSet voters;
  bool voters_committed = false;
  // The other replicas, if this one is the leader: voters by key, then observers by key. Empty
  // otherwise.
  std::vector<PeerStatus> peers;
  Counters counters;
  // The number of elections in which this replica has voted since it last knew a leader.
  int votes_without_leader = 0;
  // How long the last write has needed to become durable; nullopt if there was none.
  std::optional<Duration> last_write_time = std::nullopt;
  // The other voters that have sent no message for several election timeouts. Followers do not talk
  // to each other, so this list is meaningful only while there is no leader.
  std::vector<NodeId> silent_voters = {};
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_STATUS_H_
