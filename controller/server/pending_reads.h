#ifndef CONCLAVE_CONTROLLER_SERVER_PENDING_READS_H_
#define CONCLAVE_CONTROLLER_SERVER_PENDING_READS_H_

#include <cstdint>
#include <map>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "controller/server/pending_replies.h"
#include "raft/node/raft_node.h"

namespace conclave::controller {

// Reads that wait until a majority has confirmed the leadership, and then until all entries that
// were committed before are applied (ReadIndex, section 6.4 of Ongaro's thesis). Not thread-safe.
class PendingReads {
 public:
  // Stores a read, and returns the context with which the caller asks Raft for the confirmation.
  raft::ReadContext Add(PendingReplies::Release release);
  // Handles Raft's answer: an error, or the index that the read needs. `applied` is the index of
  // the last applied entry.
  void Resolve(raft::ReadContext context, const absl::StatusOr<LogIndex>& index, LogIndex applied);
  // Releases the confirmed reads that need no entry after `applied`.
  void ReleaseUpTo(LogIndex applied);

 private:
  std::map<raft::ReadContext, PendingReplies::Release> unconfirmed_;
  std::multimap<LogIndex, PendingReplies::Release> confirmed_;
  uint64_t last_context_ = 0;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_PENDING_READS_H_
