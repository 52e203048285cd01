#ifndef CONCLAVE_TOOLS_STORAGE_STORED_METADATA_H_
#define CONCLAVE_TOOLS_STORAGE_STORED_METADATA_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/data/identity/identity.h"
#include "common/data/metadata/image.h"
#include "raft/storage/format.h"

namespace conclave::tools {

// What the data directory of a controller or a broker holds.
struct StoredMetadata {
  std::string directory;
  Identity identity;
  // The last entry of a controller's log, or the position of a broker's snapshot.
  raft::LogPosition last = {};
  // A controller's current term and voters. For a broker: the term of `last`, and no voters.
  Term term = Term();
  raft::VoterSet voters = {};
  // The metadata after applying all log entries, even uncommitted ones. An error says why the
  // directory has no metadata.
  absl::StatusOr<MetadataImage> image = MetadataImage();
  // Descriptions of the damaged snapshots.
  std::vector<std::string> damage = {};
};

// Reads a data directory without changing it. Returns an error if it is not formatted, or if its
// Raft log cannot be read.
absl::StatusOr<StoredMetadata> ReadStoredMetadata(FileSystem& fs, const std::string& directory);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_STORAGE_STORED_METADATA_H_
