#ifndef CONCLAVE_BROKER_PARTITION_DISK_FREE_SPACE_MONITOR_H_
#define CONCLAVE_BROKER_PARTITION_DISK_FREE_SPACE_MONITOR_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"

namespace conclave::broker {

// Decides whether the disk of the data directory has enough free space for new records. A reserve
// stays free, so that the broker can still write what it needs to delete old records. The disk
// also has a reserve of inodes, unless the reserve of bytes is 0.
//
// Not thread-safe. `fs` must outlive this object.
class FreeSpaceMonitor {
 public:
  // A reassignment may copy a replica to this disk only while this many times `min_bytes` are free.
  static constexpr uint64_t kNewReplicaFactor = 4;

  // Records are refused while less than `min_bytes` are free. Each of the directory's `shards` has
  // its own object.
  FreeSpaceMonitor(FileSystem& fs, std::string directory, uint64_t min_bytes, int shards = 1)
      : fs_(fs),
        directory_(std::move(directory)),
        min_bytes_(min_bytes),
        shards_(static_cast<uint64_t>(shards)) {}

  // Sets how many bytes must stay free on the disk. The value takes effect with the next call of
  // Refresh().
  void SetMinBytes(uint64_t min_bytes) { min_bytes_ = min_bytes; }
  // Returns the free bytes that the disk needs before a reassignment may copy a replica to it.
  uint64_t reserved_bytes() const {
    return std::min(min_bytes_, UINT64_MAX / kNewReplicaFactor) * kNewReplicaFactor;
  }

  // Reads the free space from the file system. Call this about once a second.
  void Refresh();
  // Call this before writing `bytes`. It refreshes the free space before all shards together have
  // written an eighth of the reserve.
  void AboutToWrite(uint64_t bytes);

  // Why the last call of Refresh() could not read the free space; OK if it could.
  const absl::Status& failure() const { return failure_; }
  // The free bytes at the last call of Refresh().
  uint64_t free_bytes() const { return free_bytes_; }
  // Returns OK if the disk has space for new records; otherwise OUT_OF_RESOURCES with advice for
  // the operator.
  const absl::Status& Check() const { return status_; }
  // Checks whether the disk has space for a replica that a reassignment is adding. It requires more
  // free space than Check(), so that the new replica cannot use up the space of the replicas that
  // are already here.
  const absl::Status& CheckForNewReplica() const { return status_for_new_replica_; }
  // Returns true if replicas should free disk space by deleting local records that are already in
  // the bucket. This begins before Check() or CheckForNewReplica() fails.
  bool WantsUploadedSpace() const { return free_bytes_ / 2 < reserved_bytes(); }
  // Returns true if logs should avoid small segments. This begins before Check() or
  // CheckForNewReplica() fails for a lack of inodes.
  bool HasFewInodes() const { return inodes_.free < 2 * kNewReplicaFactor * MinInodes(); }
  // Returns false if compaction must stop writing; Check() then returns the reason. Compaction may
  // use most of the reserve, because it frees space when it finishes a segment.
  bool HasRoomForCompaction() const { return status_.ok() || free_bytes_ >= min_bytes_ / 8; }
  // Returns true while the disk has at least half of log.dir.free.bytes.min free. During that
  // time, a follower may still copy the remaining records of an open transaction.
  bool HasRoomToEndTransaction() const { return status_.ok() || free_bytes_ >= min_bytes_ / 2; }
  // Returns OUT_OF_RESOURCES unless the disk has space for a copy of records that are truncated
  // afterwards. Only a small copy may use the reserve.
  absl::Status CheckForSetAside(uint64_t bytes) const;

 private:
  // Returns how many inodes must stay free.
  uint64_t MinInodes() const;
  // Returns OUT_OF_RESOURCES if fewer than `needed` inodes are free. `rule` says what needs them.
  absl::Status CheckInodes(uint64_t needed, const char* rule) const;

  FileSystem& fs_;
  const std::string directory_;
  uint64_t min_bytes_;
  const uint64_t shards_;
  uint64_t free_bytes_ = 0;
  FileSystem::Inodes inodes_;
  absl::Status status_;
  absl::Status failure_;
  absl::Status status_for_new_replica_;
  uint64_t written_since_refresh_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_FREE_SPACE_MONITOR_H_
