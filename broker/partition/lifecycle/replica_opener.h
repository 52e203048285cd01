#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_REPLICA_OPENER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_REPLICA_OPENER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/segment_budget.h"
#include "broker/log/checkpoints/partition_file.h"
#include "broker/log/log_tail_cache.h"
#include "broker/log/partition_log.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/delay_meter.h"
#include "broker/partition/disk/free_space_monitor.h"
#include "broker/partition/disk/truncated_record_store.h"
#include "broker/partition/disk/write_failure_tracker.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica_context.h"
#include "broker/partition/replica/topic_traffic.h"
#include "common/base/budget/memory_share.h"
#include "common/base/clock/clock.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Opens logs and makes replicas of them. Not thread-safe; use it on the shard's executor.
// All references must outlive this object, and it must outlive the replicas.
class ReplicaOpener {
 public:
  struct Options {
    BrokerId self;
    Duration replica_lag_time_max;
    // The broker refuses new records while the disk has fewer free bytes than this.
    uint64_t free_bytes_min = 0;
    // The total size of recently appended batches that stay in memory for all partitions.
    MemoryShare tail_memory{0};
    // The number of shards of the directory.
    int shards = 1;
  };
  enum class Origin {
    // An earlier process has written the log.
    kEarlierProcess,
    // The log has just been created, and is empty.
    kCreated,
    // An operator has accepted that the damaged records of this log are lost.
    kLossAccepted,
  };
  using OpenedLog = absl::StatusOr<std::unique_ptr<log::PartitionLog>>;

  ReplicaOpener(const Options& options, std::shared_ptr<DataDirectory> directory, FileSystem& fs,
                LocalPartitionRegistry& partitions, DirtyReplicaQueue& pending, DelayMeter& delays,
                const Clock& clock);

  // Applies `replica.lag.time.max.ms` to all current and future leaders.
  void SetLagTimeMax(Duration time);

  // `callback` is called when a read finds the first damaged records of an open log.
  void SetOnDamage(std::function<void(const PartitionId&)> callback) {
    on_damage_ = std::move(callback);
  }

  // Returns the options for PartitionLog::Open(). Opening a log can take minutes, so call
  // PartitionLog::Open() on an I/O thread. Then call Add() on the shard's executor. For
  // kLossAccepted, the I/O thread must set the quarantine directory.
  log::PartitionLog::OpenOptions OptionsFor(const PartitionId& id, Origin origin);
  // Adds the partition to the LocalPartitionRegistry: as a replica, or as a damaged log if `log` is
  // an error or lacks committed records at its end. Two errors are returned instead, and add
  // nothing: OUT_OF_RESOURCES, which is temporary, and any error in the creation of a new log.
  absl::Status Add(const std::string& directory, const log::PartitionIdentity& identity,
                   OpenedLog log, Origin origin);

  // Updates the budget for small segments. Call this once a second, after space().Refresh().
  void UpdateSegmentBudget();

  log::TailCacheBudget& tail_budget() { return tail_budget_; }
  FreeSpaceMonitor& space() { return space_; }
  const FreeSpaceMonitor& space() const { return space_; }
  WriteFailureTracker& write_failures() { return write_failures_; }
  const WriteFailureTracker& write_failures() const { return write_failures_; }
  TruncatedRecordStore& set_aside() { return set_aside_; }
  const TruncatedRecordStore& set_aside() const { return set_aside_; }
  TrafficByTopic& traffic() { return traffic_; }

 private:
  const std::shared_ptr<DataDirectory> directory_;
  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  FreeSpaceMonitor space_;
  WriteFailureTracker write_failures_;
  TruncatedRecordStore set_aside_;
  TrafficByTopic traffic_;
  log::TailCacheBudget tail_budget_;
  log::SegmentBudget segment_budget_;
  uint64_t budget_updates_ = 0;
  // The number of segments in all open logs, when they were last counted.
  size_t segment_count_ = 0;
  ReplicaContext context_;
  std::function<void(const PartitionId&)> on_damage_;
  uint64_t last_incarnation_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_REPLICA_OPENER_H_
