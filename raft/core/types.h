#ifndef CONCLAVE_RAFT_CORE_TYPES_H_
#define CONCLAVE_RAFT_CORE_TYPES_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"

// Basic value types of the Raft core. All of them may be copied between threads.
namespace conclave::raft {

// Identifies a replica of the Raft log by node and directory id (KIP-853). If a disk is formatted
// with a new directory id, the node becomes a different replica. With the old id it stays the same
// replica, which must first catch up (see HardState::joining).
struct ReplicaKey {
  NodeId node = kNoNode;
  DirectoryId directory;

  friend constexpr auto operator<=>(const ReplicaKey&, const ReplicaKey&) = default;
};

// Identifies an entry: no two entries of a cluster with the same term and index differ (Raft 5.3,
// log matching). Positions compare by term, then by index, as candidates' logs do in an election
// (Raft 5.4.1). {0, 0} is the position before the first entry.
struct LogPosition {
  Term term;
  LogIndex index;

  friend constexpr auto operator<=>(const LogPosition&, const LogPosition&) = default;
};

// The Raft state besides the log that must survive a crash (Raft, figure 2: currentTerm and
// votedFor).
struct HardState {
  Term term;
  // The candidate that this replica voted for in `term`, which may be the replica itself. Empty if
  // it has not voted.
  std::optional<ReplicaKey> vote;
  // For a voter: true from `node format-directory` until this replica holds all committed entries.
  // The node may have had an earlier disk, whose votes and acknowledgements are lost; quorum.h has
  // the rules for such voters.
  bool joining = false;
  // The id of the quorum that owns this log. It is the null id until the replica knows that the id
  // is committed.
  QuorumId quorum = {};

  friend bool operator==(const HardState&, const HardState&) = default;
};

enum class EntryKind {
  kNoop,    // the first entry of each new leader (Raft 8)
  kVoters,  // data is a serialized v1::VoterSet
  kData,    // opaque to the Raft core
};

struct Entry {
  LogIndex index;
  Term term;
  EntryKind kind = EntryKind::kNoop;
  // The payload of the entry; never null. The log, writes and committed entries share the same
  // bytes.
  std::shared_ptr<const std::string> data;

  // Returns the entry's size in bytes, for size limits. The 32 bytes are an estimate for the index,
  // the term and the kind.
  size_t Bytes() const { return data->size() + 32; }
  LogPosition position() const { return {.term = term, .index = index}; }
};

// Identifies a `Write`. Tickets start at 1 and increase by one with each write; 0 means "no write".
using WriteTicket = StrongInt<struct WriteTicketTag, uint64_t>;

// Identifies a read. The caller of `ReadIndex` chooses the value.
using ReadContext = StrongInt<struct ReadContextTag, uint64_t>;

enum class Role {
  kObserver,  // not a voter: replicates the log, but does not count in elections or majorities
  kFollower,
  kProspective,  // sends pre-vote requests to find out whether it could win an election (KIP-996)
  kCandidate,    // sends vote requests
  kLeader,
};

inline const char* RoleName(Role role) {
  switch (role) {
    case Role::kObserver:
      return "observer";
    case Role::kFollower:
      return "follower";
    case Role::kProspective:
      return "prospective";
    case Role::kCandidate:
      return "candidate";
    case Role::kLeader:
      return "leader";
  }
  return "unknown";
}

inline std::ostream& operator<<(std::ostream& out, Role role) { return out << RoleName(role); }

inline std::ostream& operator<<(std::ostream& out, const ReplicaKey& key) {
  return out << key.node << "#" << key.directory;
}

inline std::ostream& operator<<(std::ostream& out, const LogPosition& p) {
  return out << "(term " << p.term << ", index " << p.index << ")";
}

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_TYPES_H_
