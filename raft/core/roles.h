#ifndef CONCLAVE_RAFT_CORE_ROLES_H_
#define CONCLAVE_RAFT_CORE_ROLES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/types/time.h"
#include "raft/core/progress.h"
#include "raft/core/reads.h"
#include "raft/core/types.h"

// State that belongs to a role and is discarded when the role ends.
namespace conclave::raft {

// The votes of a pre-vote round or an election. Discarded when the attempt ends.
struct Campaign {
  // Voters that granted their vote and are not joining.
  std::set<ReplicaKey> granted;
  // Voters that granted their vote but have not caught up since their disk was formatted (joining
  // voters, see quorum.h).
  std::set<ReplicaKey> joining;
  std::set<ReplicaKey> refused;
  // The write that stores the candidate's vote for itself. The vote counts once this write is
  // durable.
  WriteTicket own_vote;
};

struct Observer {
  Progress progress;
  std::string endpoint;  // host:port
};

// A leader's intention to resign in favour of another voter (Ongaro's thesis 3.10).
struct HandOver {
  ReplicaKey successor;
  // The latest time at which the leader resigns. It resigns earlier once all entries are committed
  // and the successor has them.
  MonotonicTime deadline;
};

// The state of a leader. Discarded when the leadership ends.
struct Leadership {
  // The index of the NOOP entry that started this leadership. The leader serves requests once that
  // entry is committed.
  LogIndex first_index;
  std::map<ReplicaKey, Progress> peers;  // all voters except this replica
  std::map<ReplicaKey, Observer> observers;
  // The number of the last round. In a round the leader sends an append to every peer, as a
  // heartbeat or to confirm reads.
  uint64_t round = 0;
  bool round_due = false;
  MonotonicTime heartbeat_deadline;
  PendingReads reads;
  // The total size of the entries above the commit index, in bytes.
  size_t uncommitted_bytes = 0;
  // The commit index at the last two heartbeats, the older one first. A peer that has reached the
  // older index is in sync.
  std::array<LogIndex, 2> recent_commits;
  std::optional<HandOver> hand_over;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_ROLES_H_
