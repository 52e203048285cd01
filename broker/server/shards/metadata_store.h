#ifndef CONCLAVE_BROKER_SERVER_SHARDS_METADATA_STORE_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_METADATA_STORE_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/image.h"
#include "common/data/snapshot/snapshot_directory.h"

namespace conclave::broker {

// Keeps a snapshot of the newest metadata on the broker's disk. The broker never serves from it. It
// shows which history the broker's logs belong to, and a lost quorum can be recovered from it.
//
// Not thread-safe; used on `executor`, and destroyed after both executors have stopped. All
// references must outlive it.
class MetadataStore {
 public:
  // After a write, the next one waits for this time, and one more second for each megabyte.
  static constexpr Duration kPause = Duration::Milliseconds(200);
  static constexpr Duration kPauseAfterFailure = Duration::Seconds(5);

  // Serializes and writes on `background`.
  MetadataStore(const MetadataImage& image, FileSystem& fs, const std::string& data_dir,
                Executor& executor, Executor& background)
      : image_(image), directory_(fs, data_dir), executor_(executor), background_(background) {}

  // Reads what the previous process has stored. Blocks. A damaged file is no error.
  absl::Status Load();

  // The newest metadata that this process or an earlier one has applied.
  const HistoryMark& history() const { return history_; }
  // The last known addresses of the voters.
  const std::vector<std::string>& controllers() const { return controllers_; }
  // The revoked certificates that Load() has read.
  const RevocationList& loaded_revocations() const { return loaded_revocations_; }

  // Reports that the image or the voters have changed, and stores them after the current pause. New
  // and deleted partitions end the pause, because their logs would be lost without them. Logs a
  // failure and tries again.
  void Update(std::vector<std::string> controllers);
  // Writes what is left at once, and then calls `done`, even after a failure.
  void Flush(std::function<void()> done);

 private:
  void MaybeWrite();
  void OnWritten(size_t bytes, const absl::Status& status);

  const MetadataImage& image_;
  SnapshotDirectory directory_;
  Executor& executor_;
  Executor& background_;
  HistoryMark history_;
  std::vector<std::string> controllers_;
  RevocationList loaded_revocations_;
  size_t partition_count_ = 0;
  bool has_changed_ = false;
  bool is_urgent_ = false;
  bool is_writing_ = false;
  std::optional<TimerId> pause_;
  std::function<void()> on_flushed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_METADATA_STORE_H_
