#ifndef CONCLAVE_BROKER_PARTITION_DISK_SHARED_CHECKPOINT_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SHARED_CHECKPOINT_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/log/small_files/offset_checkpoint.h"
#include "common/executor/mutex.h"
#include "common/fs/file_system.h"

namespace conclave::broker {

// A checkpoint file of a data directory, of which each shard writes its own part. Shards that write
// at the same time share one write of the file. Thread-safe.
class SharedCheckpoint {
 public:
  using Offsets = log::OffsetCheckpoint::Offsets;

  // `stored` is the present content of the file. `fs` must outlive this object.
  SharedCheckpoint(FileSystem& fs, const std::string& directory, const char* name,
                   const Offsets& stored, int shards);

  // Replaces the offsets of one shard durably. Blocks. After an error, later writes of other shards
  // contain the previous offsets of this one. Each shard must wait for its previous call.
  absl::Status Write(int shard, Offsets offsets);

 private:
  struct Part {
    Offsets stored;
    // The offsets of a call that waits for its turn.
    std::optional<Offsets> waiting;
    // The result of the last write that has taken `waiting`.
    absl::Status result;
  };

  // Held during a write.
  Mutex write_mutex_;
  log::OffsetCheckpoint file_ ABSL_GUARDED_BY(write_mutex_);
  Mutex mutex_;
  std::vector<Part> parts_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SHARED_CHECKPOINT_H_
