#ifndef CONCLAVE_RAFT_STORAGE_SNAPSHOT_CODEC_H_
#define CONCLAVE_RAFT_STORAGE_SNAPSHOT_CODEC_H_

#include "absl/status/statusor.h"
#include "common/data/snapshot/snapshot_file.h"
#include "raft/core/snapshot.h"

namespace conclave::raft {

// These functions convert between a snapshot of the Raft log and the contents of its file.
SnapshotFile ToFile(const Snapshot& snapshot);
// Converts a snapshot file to a Raft snapshot. Returns STORAGE_ERROR if the file has no valid
// voters. For example, a broker's snapshot file has no voters.
absl::StatusOr<Snapshot> FromFile(const SnapshotFile& file);

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_STORAGE_SNAPSHOT_CODEC_H_
