#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_CHECKPOINTER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_CHECKPOINTER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "broker/log/checkpoints/offset_checkpoint.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/executor/executor.h"

namespace conclave::broker {

// Writes the high watermarks and the recovery points of a shard to disk at regular
// intervals, so that the next start of the broker has less to check.
//
// After the log of a partition was replaced, the files may still contain offsets of the old log.
// The next start would then take the new log for damaged. Such a partition is *stale*, and its new
// log must not be created before both files have been written without it.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executors have stopped.
class Checkpointer {
 public:
  static constexpr int kHighWatermarkSeconds = 5;
  static constexpr int kRecoveryPointSeconds = 60;

  // `background` runs tasks that block on disk I/O for a long time.
  Checkpointer(std::shared_ptr<DataDirectory> directory, LocalPartitionRegistry& partitions,
               DirtyReplicaQueue& pending, ShardRunState& run_state, Executor& executor,
               Executor& background, int shard = 0)
      : directory_(std::move(directory)),
        partitions_(partitions),
        pending_(pending),
        run_state_(run_state),
        executor_(executor),
        background_(background),
        shard_(shard) {}

  // `callback` is called after each checkpoint, also after a failed one.
  void SetOnFinished(std::function<void()> callback) { on_finished_ = std::move(callback); }

  // Call this every second. Writes the high watermarks and the recovery points when they are due,
  // or both at once if `is_urgent` is true.
  void Tick(bool is_urgent);
  bool IsRunning() const { return storing_high_watermarks_ || storing_recovery_points_; }

  // Reports that the log of a partition was removed or replaced.
  void MarkStale(const PartitionId& id) { stale_[id] = {}; }
  bool IsStale(const PartitionId& id) const { return stale_.contains(id); }
  // Returns true if the checkpoint file may have a high watermark beyond the end of the replica's
  // log. In that case, starts to rewrite the file, unless a write is running.
  bool CorrectHighWatermark(const Replica& replica);

  // Writes the checkpoints of high watermarks and recovery points on the calling thread. `replicas`
  // are the closed logs. Use it for a clean stop.
  template <class Replicas>
  absl::Status StoreClosed(const Replicas& replicas) {
    Offsets high_watermarks = OffsetsOfDamagedLogs(&DataDirectory::StoredHighWatermarkOf);
    Offsets recovery_points = OffsetsOfDamagedLogs(&DataDirectory::RecoveryPointOf);
    for (const auto& replica : replicas) Add(*replica, high_watermarks, recovery_points);
    absl::Status status = directory_->WriteHighWatermarks(high_watermarks, shard_);
    if (status.ok()) status = directory_->WriteRecoveryPoints(recovery_points, shard_);
    return status;
  }

 private:
  using Offsets = log::OffsetCheckpoint::Offsets;
  // Which checkpoint files may still contain an offset of the partition's removed or replaced log.
  struct Stale {
    bool in_high_watermarks = true;
    bool in_recovery_points = true;
  };

  static void Add(const Replica& replica, Offsets& high_watermarks, Offsets& recovery_points);
  // Returns the checkpointed offsets of the damaged logs. A damaged log keeps its stored offsets,
  // so that the next start finds the damage again.
  Offsets OffsetsOfDamagedLogs(Offset (DataDirectory::*stored)(const PartitionId&) const) const;
  void StoreHighWatermarks();
  // Requests periodic maintenance of the log, which is needed even if the log gets no new records.
  void RequestMaintenance(Replica& replica);
  void StoreRecoveryPoints();
  void RecoveryPointsStored(const Offsets& offsets);
  Offset StoredHighWatermarkOf(const PartitionId& id) const;
  void ForgetStale(bool Stale::*file, const Offsets& stored);
  void Finished();

  const std::shared_ptr<DataDirectory> directory_;
  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  ShardRunState& run_state_;
  Executor& executor_;
  Executor& background_;
  const int shard_;
  std::function<void()> on_finished_;
  uint64_t seconds_ = 0;
  // The high watermarks that this process has written last; nullopt if it has written none.
  std::optional<Offsets> stored_high_watermarks_;
  // The high watermarks in the most recently started checkpoint write, which may be unfinished.
  Offsets written_high_watermarks_;
  bool storing_high_watermarks_ = false;
  bool storing_recovery_points_ = false;
  std::map<PartitionId, Stale> stale_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_CHECKPOINTER_H_
