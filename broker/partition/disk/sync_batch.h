#ifndef CONCLAVE_BROKER_PARTITION_DISK_SYNC_BATCH_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SYNC_BATCH_H_

#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "broker/partition/disk/journal_bypass_threshold.h"
#include "broker/partition/disk/sync_job.h"
#include "common/base/executor/mutex.h"

namespace conclave::broker {

// Runs several syncs of segments together. The write-back of many files starts at once, and then
// one or more threads sync one file after the other. The first sync usually commits the file
// system's journal for all of them, and syncs that run at the same time share a flush of the disk.
//
// The results are reported together, so that one message to another broker can cover many
// partitions. If the batch takes long, finished syncs are reported earlier. Thread-safe.
class SyncBatch {
 public:
  // The batch starts the write-back of this many files at once. With more, producers could append
  // to a file between its write-back and its sync, and the disk would write its last pages twice.
  static constexpr size_t kWritebackGroup = 64;
  // After this time, a batch reports its finished syncs without waiting for the others.
  static constexpr std::chrono::milliseconds kLongTime{20};

  // The batch reports the sizes of its syncs to `limit`, which must outlive this object.
  SyncBatch(std::vector<SyncJob> jobs, JournalBypassThreshold& limit)
      : jobs_(std::move(jobs)), limit_(limit) {}

  // Runs syncs of this batch on the calling thread until no sync is left to start. Returns true if
  // this thread has finished the batch's last sync.
  bool Work();

 private:
  std::optional<SyncJob> TakeNext();
  // Marks a job as finished. Returns true if all jobs of the batch have finished.
  bool Finish(SyncJob job);

  Mutex mutex_;
  std::vector<SyncJob> jobs_ ABSL_GUARDED_BY(mutex_);
  JournalBypassThreshold& limit_;
  // How many jobs have begun.
  size_t taken_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t finished_ ABSL_GUARDED_BY(mutex_) = 0;
  std::vector<SyncJob> unreported_ ABSL_GUARDED_BY(mutex_);
  std::chrono::steady_clock::time_point last_report_ ABSL_GUARDED_BY(mutex_) =
      std::chrono::steady_clock::now();
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SYNC_BATCH_H_
