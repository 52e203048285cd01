#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_REMOVER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_REMOVER_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "broker/log/changes/file_change.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/shard_run_state.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Moves the logs of partitions that this broker no longer uses into quarantine folders, and deletes
// them there when it is safe.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executors have stopped.
class LogRemover {
 public:
  // Logs of purged topics and moved partitions stay on disk for `deletion_delay`, so that an
  // operator can save them. `background` runs tasks that block on disk I/O for a long time.
  LogRemover(std::shared_ptr<DataDirectory> directory, Duration deletion_delay,
             ShardRunState& run_state, FileWorkQueue& queue, Executor& executor,
             Executor& background)
      : directory_(std::move(directory)),
        deletion_delay_(deletion_delay),
        run_state_(run_state),
        queue_(queue),
        executor_(executor),
        background_(background) {}

  // Sets how long removed logs stay on disk. The new delay also applies to the logs that are
  // already waiting for their deletion.
  void SetDeletionDelay(Duration delay) { deletion_delay_ = delay; }

  // Finds the logs of the shard that the broker moved to quarantine folders before its restart.
  // Call this once, at start.
  absl::Status FindQuarantinedLogs(const ShardScope& shard = {});

  // Moves the log of a partition to a quarantine folder, after the partition's running file
  // operation. `prepare` runs before the move, and may be nullptr; see
  // PartitionLog::PrepareRemoval().
  //   kDeleted, kNotCreated: it is deleted after the delay, or at once if `delete_now` is true.
  //   kDamaged: it is deleted by DeleteReplacedLogs().
  //   kStray: it is never deleted.
  void MoveAway(const PartitionId& id, const std::string& directory,
                DataDirectory::Quarantine folder, bool delete_now = false,
                log::FileChange::Work prepare = nullptr);
  // Returns true while the move of a log to a quarantine folder is not durable. A crash could undo
  // the move. So the checkpoints and the journal must keep their entries for that log, and no new
  // log may be created.
  bool IsMoving() const { return moving_ > 0; }
  // `callback` is called when IsMoving() has become false.
  void SetOnMoved(std::function<void()> callback) { on_moved_ = std::move(callback); }

  // The decision about a log in the folder deleted/. kKeep moves the log to stray/, where it is
  // never deleted.
  enum class Fate { kWait, kDelete, kKeep };
  using Judge = std::function<Fate(const PartitionId&, bool is_due)>;
  // `judge` decides whether a log in deleted/ is deleted, waits or is kept. By default, each log is
  // deleted when its delay has passed.
  void SetJudge(Judge judge) { judge_ = std::move(judge); }
  // Deletes or keeps each log in deleted/, as the callback of SetJudge() decides. Call this about
  // once a second.
  void ReviewDeletedLogs();

  // Deletes a damaged log if `is_replaced` returns true: this broker has a complete new copy of it,
  // or has no replica of the partition any more.
  void DeleteReplacedLogs(const std::function<bool(const PartitionId&)>& is_replaced);
  // Deletes what a failed creation of a log may have left.
  void DeleteUnfinishedLog(const PartitionId& id);

 private:
  using Folder = DataDirectory::Quarantine;

  void Moved(const PartitionId& id, const std::string& from, const std::string& to, Folder folder,
             bool delete_now);
  // Ends one move of a log into quarantine. When no move is left, syncs the folder deleted/ once
  // for all moved logs.
  void FinishMove();
  void AddDeleted(const PartitionId& id, const std::string& name);
  void Review(const std::string& name);
  void DeleteAfter(Duration delay, Folder folder, const std::string& name);
  // Deletes one log after the other, so that other background tasks, such as checkpoints, can run
  // in between. After a restart the broker deletes the rest.
  void DeleteNext();

  const std::shared_ptr<DataDirectory> directory_;
  Duration deletion_delay_;
  ShardRunState& run_state_;
  FileWorkQueue& queue_;
  Executor& executor_;
  Executor& background_;
  // The directory names of the damaged logs in quarantine, by partition.
  std::multimap<PartitionId, std::string> damaged_;
  // Maps the name of each log in deleted/ to its partition and the start time of its deletion
  // delay.
  std::map<std::string, std::pair<PartitionId, MonotonicTime>> deleted_;
  Judge judge_ = [](const PartitionId&, bool is_due) {
    return is_due ? Fate::kDelete : Fate::kWait;
  };
  std::deque<std::pair<Folder, std::string>> due_;
  bool deleting_ = false;
  size_t moving_ = 0;
  bool has_unsynced_moves_ = false;
  std::function<void()> on_moved_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_REMOVER_H_
