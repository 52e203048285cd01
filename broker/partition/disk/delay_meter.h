#ifndef CONCLAVE_BROKER_PARTITION_DISK_DELAY_METER_H_
#define CONCLAVE_BROKER_PARTITION_DISK_DELAY_METER_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "broker/partition/disk/typical_wait.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Collects the waits and the load of one shard between two reports to the controller
// (docs/decisions/0104-demotion.md). Thread-safe.
class DelayMeter {
 public:
  struct Follower {
    DirectoryId directory;
    bool without_sync = false;
    friend auto operator<=>(const Follower&, const Follower&) = default;
  };
  // v1::DelayReport describes the fields.
  struct Figures {
    TypicalWait sync;
    uint64_t synced_bytes = 0;
    uint64_t file_reads = 0;
    uint64_t client_bytes = 0;
    std::map<Follower, TypicalWait> followers;
  };

  // `time` is nullopt for a sync with a low priority, for which no producer waits.
  void AddSync(std::optional<Duration> time, uint64_t bytes) {
    const MutexLock lock(mutex_);
    if (time) figures_.sync.Add(*time);
    figures_.synced_bytes += bytes;
  }
  // An append that the kernel delays counts like a sync. Quick ones say nothing about the disk.
  void AddAppend(Duration time) {
    if (time >= Duration::Milliseconds(20)) AddSync(time, 0);
  }
  void AddAcknowledgement(Follower follower, Duration time) {
    const MutexLock lock(mutex_);
    figures_.followers[follower].Add(time);
  }
  // Takes totals since the start. `client_bytes` falls when a topic leaves the shard.
  void SetTotals(uint64_t file_reads, uint64_t client_bytes) {
    const MutexLock lock(mutex_);
    figures_.file_reads += file_reads - std::exchange(file_reads_, file_reads);
    figures_.client_bytes +=
        client_bytes - std::min(client_bytes, std::exchange(client_bytes_, client_bytes));
  }

  Figures Take() {
    const MutexLock lock(mutex_);
    return std::exchange(figures_, {});
  }

 private:
  Mutex mutex_;
  Figures figures_ ABSL_GUARDED_BY(mutex_);
  uint64_t file_reads_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t client_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_DELAY_METER_H_
