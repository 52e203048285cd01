#ifndef CONCLAVE_RAFT_CORE_SNAPSHOT_SENDER_H_
#define CONCLAVE_RAFT_CORE_SNAPSHOT_SENDER_H_

#include <cstdint>
#include <optional>

#include "conclave/internal/raft.pb.h"
#include "raft/core/snapshot.h"

namespace conclave::raft {

// Sends one snapshot to one peer, one chunk at a time. The peer's answers say where to continue, so
// the transfer resumes after lost messages. Not thread-safe.
class SnapshotSender {
 public:
  explicit SnapshotSender(Snapshot snapshot);

  LogIndex index() const { return snapshot_.index(); }
  // True if the peer has asked for the next chunk. A peer that does not answer gets no data.
  bool is_requested() const { return is_requested_; }

  // Returns the requested chunk with at most `max_bytes` of data. If none is requested, returns a
  // chunk without data, as a heartbeat. `round` is the leader's current round.
  v1::SnapshotChunk Next(uint64_t round, size_t max_bytes);

  // Handles an answer of the peer. Ignores answers about other snapshots.
  void Handle(const v1::SnapshotProgress& progress);

 private:
  Snapshot snapshot_;
  uint32_t checksum_;
  uint64_t offset_ = 0;
  bool is_requested_ = false;
  // The heartbeat round in which the last data was sent; empty before the first data.
  std::optional<uint64_t> sent_round_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_SNAPSHOT_SENDER_H_
