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
#include "broker/log/partition_log.h"
#include "broker/log/small_files/partition_file.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/free_space.h"
#include "broker/partition/disk/set_aside_store.h"
#include "broker/partition/disk/write_failures.h"
#include "broker/partition/replica/partition_states.h"
#include "broker/partition/replica/pending_replicas.h"
#include "common/base/budget/memory_share.h"
#include "common/base/clock/clock.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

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

  ReplicaOpener(Options options, std::shared_ptr<DataDirectory> directory, FileSystem& fs,
                PartitionStates& partitions, PendingReplicas& pending, const Clock& clock)
      : options_(options),
        directory_(std::move(directory)),
        partitions_(partitions),
        pending_(pending),
        clock_(clock),
        space_(fs, directory_->path(), options.free_bytes_min, options.shards),
        set_aside_(fs, directory_->set_aside_path()),
        tail_budget_(options.tail_memory) {}

  // Applies to the replicas that are opened later. Returns true if the time has changed.
  bool SetLagTimeMax(Duration time) {
    return std::exchange(options_.replica_lag_time_max, time) != time;
  }

  // `callback` is called when a read finds the first damaged records of an open log.
  void SetOnDamage(std::function<void(const PartitionId&)> callback) {
    on_damage_ = std::move(callback);
  }

  // Returns the options for PartitionLog::Open(). Opening a log can take minutes, so call
  // PartitionLog::Open() on a worker. Then call Add() on the shard's executor. For
  // kLossAccepted, the worker must set the quarantine directory.
  log::PartitionLog::OpenOptions OptionsFor(const PartitionId& id, Origin origin);
  // Adds the partition to the PartitionStates: as a replica, or as a damaged log if `log` is an
  // error or lacks committed records at its end. Two errors are returned instead, and add nothing:
  // OUT_OF_RESOURCES, which is temporary, and any error in the creation of a new log.
  absl::Status Add(const std::string& directory, const log::PartitionIdentity& identity,
                   OpenedLog log, Origin origin);

  log::TailBudget& tail_budget() { return tail_budget_; }
  FreeSpace& space() { return space_; }
  const FreeSpace& space() const { return space_; }
  WriteFailures& write_failures() { return write_failures_; }
  const WriteFailures& write_failures() const { return write_failures_; }
  SetAsideStore& set_aside() { return set_aside_; }
  const SetAsideStore& set_aside() const { return set_aside_; }
  TrafficByTopic& traffic() { return traffic_; }

 private:
  void AddReplica(const log::PartitionIdentity& identity, std::unique_ptr<log::PartitionLog> log,
                  Offset high_watermark);

  Options options_;
  const std::shared_ptr<DataDirectory> directory_;
  PartitionStates& partitions_;
  PendingReplicas& pending_;
  const Clock& clock_;
  FreeSpace space_;
  WriteFailures write_failures_;
  SetAsideStore set_aside_;
  TrafficByTopic traffic_;
  log::TailBudget tail_budget_;
  std::function<void(const PartitionId&)> on_damage_;
  uint64_t last_incarnation_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_REPLICA_OPENER_H_
