#ifndef CONCLAVE_BROKER_PARTITION_DISK_SHARED_CHECKPOINT_FILE_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SHARED_CHECKPOINT_FILE_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/log/checkpoints/offset_checkpoint.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/file_system.h"

namespace conclave::broker {

// A checkpoint file of a data directory. Each shard writes the offsets of its own partitions. If
// several shards write at the same time, the file is written only once. Thread-safe.
class SharedCheckpointFile {
 public:
  using Offsets = log::OffsetCheckpoint::Offsets;

  // `stored` is the current content of the file. `fs` must outlive this object.
  SharedCheckpointFile(FileSystem& fs, const std::string& directory, const char* name,
                       const Offsets& stored, int shards);

  // Replaces the offsets of one shard durably, and blocks until that is done. If it fails, the file
  // keeps the previous offsets of this shard. A shard must not call this again before its previous
  // call has returned.
  absl::Status Write(int shard, Offsets offsets);

 private:
  struct Part {
    Offsets stored;
    // The offsets that the shard has passed to Write() and that wait for the next write of the
    // file.
    std::optional<Offsets> waiting;
    // The result of the last file write that included new offsets of this shard.
    absl::Status result;
  };

  // Serializes the writes of the checkpoint file.
  Mutex write_mutex_;
  log::OffsetCheckpoint file_ ABSL_GUARDED_BY(write_mutex_);
  Mutex mutex_;
  std::vector<Part> parts_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SHARED_CHECKPOINT_FILE_H_
