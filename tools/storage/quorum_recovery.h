#ifndef CONCLAVE_TOOLS_STORAGE_QUORUM_RECOVERY_H_
#define CONCLAVE_TOOLS_STORAGE_QUORUM_RECOVERY_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/time.h"
#include "tools/storage/stored_metadata.h"

namespace conclave::tools {

// Bootstraps a new quorum with one voter from the metadata that has survived on disks
// (docs/decisions/0038). It locks the directories of the controllers for as long as it exists. It
// only reads those of brokers, which may be running. Not thread-safe.
class QuorumRecovery {
 public:
  // Reads the directories and chooses source() and survivor(). Changes nothing. Returns an
  // error if a controller is running, or if the directories have no metadata or do not belong
  // together. `controllers` must not be empty. `fs` must outlive the result.
  static absl::StatusOr<QuorumRecovery> Prepare(FileSystem& fs,
                                                const std::vector<std::string>& controllers,
                                                const std::vector<std::string>& brokers);

  // All given directories, the controllers first.
  const std::vector<StoredMetadata>& directories() const { return directories_; }
  // The directory with the newest metadata. It has every change that the given brokers have.
  const StoredMetadata& source() const { return directories_[source_]; }
  // The controller that becomes the only voter: source() if that is a controller, otherwise the
  // first given controller.
  const StoredMetadata& survivor() const {
    return source().identity.role == NodeRole::kController ? source() : directories_.front();
  }

  // Backs up the data of the controller that becomes the only voter, inside its directory, and
  // writes the new quorum. Returns the path of the backup. After an error or a crash, the whole
  // recovery can be repeated.
  // With `leaves_bucket`, the cluster forgets its bucket, and changes nothing in it.
  absl::StatusOr<std::string> Execute(QuorumId quorum, WallTime now, bool leaves_bucket = false);

 private:
  explicit QuorumRecovery(FileSystem& fs) : fs_(&fs) {}

  absl::Status Add(const std::string& directory, NodeRole role);
  absl::Status ChooseSource(NodeRole deciding_role);
  raft::LogPosition FirstPosition() const;

  FileSystem* fs_;
  std::vector<std::unique_ptr<FileLock>> locks_;
  std::vector<StoredMetadata> directories_;
  size_t source_ = 0;
};

// Returns the data directories of one broker that have not accepted the recovered `quorum` yet (see
// AcceptHistory()). The directory with the newest metadata comes first. Returns INVALID_REQUEST if
// there is no such directory, if the directories belong to different brokers, or if the broker
// belongs to `quorum` already. `directories` must not be empty.
absl::StatusOr<std::vector<StoredMetadata>> ReadDirectoriesToAccept(
    FileSystem& fs, const std::vector<std::string>& directories, QuorumId quorum);

// Lets the stopped broker in `directory` use the metadata of `quorum`, even though the quorum lacks
// changes that the broker has applied. Returns the folder that keeps the broker's old snapshots.
absl::StatusOr<std::string> AcceptHistory(FileSystem& fs, const std::string& directory,
                                          QuorumId quorum);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_STORAGE_QUORUM_RECOVERY_H_
