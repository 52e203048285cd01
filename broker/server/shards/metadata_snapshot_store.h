#ifndef CONCLAVE_BROKER_SERVER_SHARDS_METADATA_SNAPSHOT_STORE_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_METADATA_SNAPSHOT_STORE_H_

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

// Keeps a snapshot of the newest metadata on the broker's disk. The broker never serves from it.
// The snapshot shows which metadata history (quorum id) the broker's logs belong to, and a lost
// quorum can be recovered from it.
//
// Not thread-safe; used on `executor`, and destroyed after both executors have stopped. All
// references must outlive it.
class MetadataSnapshotStore {
 public:
  // The pause between two writes of the snapshot. Each written megabyte adds one second.
  static constexpr Duration kPause = Duration::Milliseconds(200);
  static constexpr Duration kPauseAfterFailure = Duration::Seconds(5);

  // The store serializes and writes its snapshots on the executor `background`.
  MetadataSnapshotStore(const MetadataImage& image, FileSystem& fs, const std::string& data_dir,
                        Executor& executor, Executor& background)
      : image_(image), directory_(fs, data_dir), executor_(executor), background_(background) {}

  // Reads what the previous process has stored. Blocks. A damaged file is no error.
  absl::Status Load();

  // Identifies the newest metadata that this broker has applied, including before a restart.
  const HistoryMark& history() const { return history_; }
  // The last known addresses of the voting controllers.
  const std::vector<std::string>& controllers() const { return controllers_; }
  // The revoked certificates that Load() has read.
  const RevocationList& loaded_revocations() const { return loaded_revocations_; }

  // Schedules a new snapshot, after the pause between writes. Call it when the metadata or the
  // voters have changed. A new or deleted partition is stored without a pause, because a quorum
  // recovered from an outdated snapshot would lose the logs of new partitions. Logs a failure and
  // tries again.
  void Update(std::vector<std::string> controllers);
  // Writes pending changes at once, and then calls `done`, even after a failure.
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

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_METADATA_SNAPSHOT_STORE_H_
