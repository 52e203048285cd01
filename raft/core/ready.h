#ifndef CONCLAVE_RAFT_CORE_READY_H_
#define CONCLAVE_RAFT_CORE_READY_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "conclave/internal/raft.pb.h"
#include "raft/core/reads.h"
#include "raft/core/rejection.h"
#include "raft/core/snapshot.h"
#include "raft/core/types.h"

namespace conclave::raft {

// An atomic batch for storage: either all of it becomes durable or nothing. Storage applies the
// fields in the order in which they are declared.
struct Write {
  WriteTicket ticket;
  std::optional<HardState> hard_state;
  // If set, storage removes the entry at this index and all entries after it.
  std::optional<LogIndex> truncate_from;
  // If set, a snapshot replaces the entries up to `remove->last`, which may be beyond the end of
  // the stored log. Storage deletes these entries. It keeps only the position of the last one and
  // the voters at that position.
  std::optional<LogPrefix> remove = {};
  // The entries to append, without gaps. They directly follow the last stored entry, or the removed
  // prefix of the log.
  std::vector<Entry> entries;

  // A snapshot from the leader. It is not a part of the batch: the driver must make it durable
  // before it writes the batch.
  std::optional<Snapshot> snapshot = {};
};

// A message that must not be sent before the write `after`, and every earlier write, is durable. If
// they are durable already, the driver may send it at once.
struct DeferredMessage {
  WriteTicket after;
  v1::RaftMessage message;
};

struct LeadershipChange {
  Role role = Role::kFollower;
  Term term;
  // The leader of `term`; empty while it is unknown or believed to be dead.
  std::optional<ReplicaKey> leader;

  friend bool operator==(const LeadershipChange&, const LeadershipChange&) = default;
};

// The work that the core has for its driver. The driver owns all of the contents.
//
// The driver hands writes to storage in the order of their tickets. It may send `messages` before
// or after that, because they do not depend on the write. It holds back each deferred message until
// its ticket is durable; deferred messages are lost if the process ends.
//
// `committed` is in the order of indexes, and a core returns each entry once. A majority has the
// entry, but this replica's own write of it may not be durable yet.
struct Ready {
  std::vector<v1::RaftMessage> messages;
  std::optional<Write> write;
  std::vector<DeferredMessage> deferred;
  // If set, this snapshot replaces the state of the application, before `committed` is applied.
  std::optional<Snapshot> restore;
  std::vector<Entry> committed;
  // Reads that may be answered once their `index` has been applied.
  std::vector<ConfirmedRead> reads;
  // Reads that failed because this replica lost the leadership before it could confirm them.
  // Callers may retry.
  std::vector<ReadContext> failed_reads;
  // Set when the role, term or leader has changed since the last `Ready` that reported it. If this
  // replica has lost the leadership, handle this before `committed`, which may contain entries of
  // another leader. If it has become the leader, handle this after `committed`.
  std::optional<LeadershipChange> leadership;
  std::vector<Rejection> rejections;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_READY_H_
