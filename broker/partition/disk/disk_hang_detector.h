#ifndef CONCLAVE_BROKER_PARTITION_DISK_DISK_HANG_DETECTOR_H_
#define CONCLAVE_BROKER_PARTITION_DISK_DISK_HANG_DETECTOR_H_

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Notices that the disk hangs. No write to the partitions that this broker leads would then be
// acknowledged, so other brokers must lead them. Thread-safe.
//
// The disk hangs in four cases:
// - Syncs are running, but none has finished for kHang.
// - One sync is still running although a sync that began kHang later has finished.
// - A read for a follower or a coordinator has been running for kHang. With
//   flush.policy=replicated, this may be the only work for which requests wait.
// - The shard has not called Tick() for kHang, because it waits for the disk itself.
class DiskHangDetector {
 public:
  static constexpr Duration kHang = Duration::Seconds(5);
  // The disk counts as healthy again if it has not hung for this time.
  static constexpr Duration kProbation = Duration::Seconds(60);

  // `directory` names the disk in the log.
  explicit DiskHangDetector(std::string directory) : directory_(std::move(directory)) {}

  // Reports that the shard's thread is not blocked. The shard calls this every second.
  // `oldest_read` is the start time of the oldest running read for a follower or a coordinator.
  void Tick(MonotonicTime now, std::optional<MonotonicTime> oldest_read = std::nullopt);
  // Reports the start of a sync for which requests may wait.
  void SyncStarted(MonotonicTime now);
  // Reports the end of a sync. `started` is the time that SyncStarted() got for this sync.
  void SyncFinished(MonotonicTime started, MonotonicTime now);

  // Returns false if the disk hangs now, or has hung within kProbation. Call this more often than
  // every kHang, because a hang is noticed only when a method of this class is called.
  bool IsHealthy(MonotonicTime now);
  bool HangsNow(MonotonicTime now);

 private:
  // Returns true if the disk hangs now.
  bool Check(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::string directory_;
  Mutex mutex_;
  std::optional<MonotonicTime> last_tick_ ABSL_GUARDED_BY(mutex_);
  bool reads_hang_ ABSL_GUARDED_BY(mutex_) = false;
  // The start time of each running sync.
  std::multiset<MonotonicTime> running_syncs_ ABSL_GUARDED_BY(mutex_);
  // The latest start time among the finished syncs.
  MonotonicTime latest_finished_start_ ABSL_GUARDED_BY(mutex_);
  // The last time at which a sync finished, or a sync started while no other sync was running.
  MonotonicTime last_progress_ ABSL_GUARDED_BY(mutex_);
  std::optional<MonotonicTime> last_hang_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_DISK_HANG_DETECTOR_H_
