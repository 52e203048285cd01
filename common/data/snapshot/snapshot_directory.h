#ifndef CONCLAVE_COMMON_DATA_SNAPSHOT_SNAPSHOT_DIRECTORY_H_
#define CONCLAVE_COMMON_DATA_SNAPSHOT_SNAPSHOT_DIRECTORY_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/file_system.h"
#include "common/data/snapshot/snapshot_file.h"

namespace conclave {

// The folder in the data directory of a controller or a broker that holds its snapshots.
inline constexpr char kSnapshotDirectoryName[] = "snapshots";

// Stores the last two snapshots of a node's metadata. Thread-safe. Every call blocks on the disk.
class SnapshotDirectory {
 public:
  struct Damaged {
    std::string path;
    absl::Status why;
  };
  struct Contents {
    // The newest valid snapshot; empty if there is none.
    std::optional<SnapshotFile> newest;
    // The files that cannot be read or are invalid.
    std::vector<Damaged> damaged;
  };

  // `data_dir` is the data directory of the node. `fs` must outlive this object.
  SnapshotDirectory(FileSystem& fs, const std::string& data_dir)
      : fs_(fs), path_(JoinPath(data_dir, kSnapshotDirectoryName)) {}

  // Checks all snapshots and changes nothing. Another process may be using the directory.
  absl::StatusOr<Contents> Read() const;

  // Returns the newest valid snapshot for a node that starts, and makes sure that it is durable.
  // Logs damaged files and adds ".damaged" to their names.
  absl::StatusOr<std::optional<SnapshotFile>> Open();

  // Writes a snapshot and syncs it and the directory. Only then removes all but the newest two.
  // After an error, the snapshot may or may not be durable.
  absl::Status Save(const SnapshotFile& snapshot);

  // Moves all snapshots into a subdirectory, where nothing removes them.
  absl::Status MoveInto(const std::string& subdirectory);

  const std::string& path() const { return path_; }

 private:
  // Returns the names of the files with this suffix, the oldest snapshot first.
  absl::StatusOr<std::vector<std::string>> List(std::string_view suffix) const;
  absl::Status RemoveOldest(std::string_view suffix, size_t kept)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  FileSystem& fs_;
  const std::string path_;
  Mutex mutex_;
  // True once the snapshot directory exists and its entry in the parent directory is synced.
  bool is_created_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_SNAPSHOT_SNAPSHOT_DIRECTORY_H_
