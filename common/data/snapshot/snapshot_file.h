#ifndef CONCLAVE_COMMON_DATA_SNAPSHOT_SNAPSHOT_FILE_H_
#define CONCLAVE_COMMON_DATA_SNAPSHOT_SNAPSHOT_FILE_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave {

// The contents of a snapshot file (KIP-630). docs/formats.md describes the format.
struct SnapshotFile {
  // The last entry of the metadata log that the snapshot covers.
  LogIndex index;
  Term term;
  // A serialized v1::VoterSet; empty in the snapshots of brokers.
  std::string voters;
  // A serialized v1::MetadataSnapshot. Never null.
  std::shared_ptr<const std::string> data;
};

// Returns the bytes of the file: a sequence of chunks, each with a checksum.
std::string EncodeSnapshotFile(const SnapshotFile& snapshot);

// Parses a snapshot file. Returns CORRUPT_MESSAGE with the position if a byte is wrong, missing or
// superfluous. Returns UNSUPPORTED_VERSION if the file has another format.
absl::StatusOr<SnapshotFile> DecodeSnapshotFile(std::string_view bytes);

// Reads and decodes a file. Errors contain the path.
absl::StatusOr<SnapshotFile> ReadSnapshotFile(FileSystem& fs, const std::string& path);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_SNAPSHOT_SNAPSHOT_FILE_H_
