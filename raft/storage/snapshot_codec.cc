#include "raft/storage/snapshot_codec.h"

#include <utility>

#include "common/base/error/error.h"

namespace conclave::raft {

SnapshotFile ToFile(const Snapshot& snapshot) {
  return {snapshot.index(), snapshot.prefix.last.term, snapshot.prefix.voters.Serialize(),
          snapshot.data};
}

absl::StatusOr<Snapshot> FromFile(const SnapshotFile& file) {
  auto voters = VoterSet::Parse(file.voters);
  if (!voters.ok()) {
    return MakeError(v1::STORAGE_ERROR, "the snapshot of index ", file.index.value(),
                     " is not from a controller; remove it. To use a broker's "
                     "snapshot, see 'conclave quorum recover --help'");
  }
  return Snapshot{{{file.term, file.index}, *std::move(voters)}, file.data};
}

}  // namespace conclave::raft
