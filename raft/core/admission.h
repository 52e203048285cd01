#ifndef CONCLAVE_RAFT_CORE_ADMISSION_H_
#define CONCLAVE_RAFT_CORE_ADMISSION_H_

#include <optional>
#include <vector>

#include "conclave/internal/raft.pb.h"
#include "raft/core/config.h"
#include "raft/core/rejection.h"
#include "raft/core/types.h"

namespace conclave::raft {

// Messages with a greater term or index are refused. No cluster reaches these values, and
// arithmetic on smaller ones cannot overflow.
inline constexpr Term kGreatestTerm{uint64_t{1} << 62};
inline constexpr LogIndex kGreatestIndex{uint64_t{1} << 62};

// A message that is addressed to this replica and is well-formed. `RaftCore` still has to check it
// against its state. Must not outlive `message`.
struct Admitted {
  ReplicaKey from;
  Term term;
  const v1::RaftMessage* message = nullptr;
  // The entries of an append request, and the position of the entry before them. For a chunk of a
  // snapshot, `prev` is the last entry that the snapshot covers.
  LogPosition prev;
  std::vector<Entry> entries;
  // The leader's heartbeat round, from an append request or a snapshot chunk.
  uint64_t round = 0;
};

// The result of `Admit`. Exactly one of the two fields is set.
struct AdmissionResult {
  std::optional<Admitted> admitted;
  std::optional<Rejection> rejection;
};
// Checks a message from the network: its addresses, and every field that the core reads later.
AdmissionResult Admit(const Config& config, const v1::RaftMessage& message);

v1::ReplicaId ToProto(const ReplicaKey& key);
// Converts a replica id from its wire form. A missing or invalid directory id becomes the null id.
ReplicaKey FromProto(const v1::ReplicaId& id);

// Converts an entry to its form on the wire.
v1::RaftEntry ToProto(const Entry& entry);
// Converts an entry from its wire form. Returns nullopt if the kind is unknown, the index or term
// is 0 or out of range, or the data of a VOTERS entry cannot be parsed.
std::optional<Entry> FromProto(const v1::RaftEntry& entry);

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_ADMISSION_H_
