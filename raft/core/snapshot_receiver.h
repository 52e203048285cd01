#ifndef CONCLAVE_RAFT_CORE_SNAPSHOT_RECEIVER_H_
#define CONCLAVE_RAFT_CORE_SNAPSHOT_RECEIVER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "conclave/internal/raft.pb.h"
#include "raft/core/snapshot.h"

namespace conclave::raft {

// Assembles a snapshot from its chunks, in memory. Chunks may be lost, repeated or reordered. Not
// thread-safe.
class SnapshotReceiver {
 public:
  // Adds a chunk that Admit() has accepted, and returns the snapshot if it is complete now. A chunk
  // of another snapshot discards the earlier chunks, and so does a wrong checksum at the end.
  std::optional<Snapshot> Add(const v1::SnapshotChunk& chunk);

  // The offset at which the next chunk must begin.
  uint64_t received() const { return data_.size(); }

 private:
  // The index, the size and the checksum of the snapshot.
  std::tuple<uint64_t, uint64_t, uint32_t> identity_;
  std::string data_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_SNAPSHOT_RECEIVER_H_
