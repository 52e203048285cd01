#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_OFFSET_CHECKPOINT_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_OFFSET_CHECKPOINT_H_

#include <compare>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// The names of the two checkpoint files in a data directory. All records of a log below its
// recovery point are durable. All records below its high watermark are committed.
inline constexpr char kRecoveryPointsFile[] = "recovery-points";
inline constexpr char kHighWatermarksFile[] = "high-watermarks";

struct CheckpointKey {
  TopicId topic_id;
  PartitionIndex partition;

  friend auto operator<=>(const CheckpointKey&, const CheckpointKey&) = default;
};

// A file with one offset for each partition in a data directory.
class OffsetCheckpoint {
 public:
  using Offsets = std::map<CheckpointKey, Offset>;

  // `name` is kRecoveryPointsFile or kHighWatermarksFile. `fs` must outlive this object.
  OffsetCheckpoint(FileSystem& fs, const std::string& data_directory, const std::string& name);

  absl::Status Write(const Offsets& offsets) const;

  // Reads the offsets. Returns an empty map if there is no file yet, and STORAGE_ERROR if it is
  // damaged. In that case use 0 for all offsets.
  absl::StatusOr<Offsets> Read() const;

 private:
  FileSystem& fs_;
  const std::string path_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_OFFSET_CHECKPOINT_H_
