#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_FILE_CHANGE_RUNNER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_FILE_CHANGE_RUNNER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/file_change.h"
#include "broker/partition/disk/disk_hang_detector.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/clock/clock.h"

namespace conclave::broker {

// Runs the FileChanges of replicas in the FileWorkQueue, and applies their results. No change
// begins after the broker has begun to stop.
//
// Not thread-safe; use it on the shard's executor. All references must outlive this
// object. Destroy it after the executors have stopped.
class FileChangeRunner {
 public:
  // Creates the file operation to run. Returns nullopt if the replica needs no operation.
  using Begin = absl::AnyInvocable<absl::StatusOr<std::optional<log::FileChange>>(Replica&)>;
  // Called with the result of the change or the error of Begin. The replica is nullptr if it was
  // removed or the broker is stopping.
  using Done = absl::AnyInvocable<void(Replica*, const absl::Status&)>;
  using OnTruncated = std::function<void(const PartitionId&, const absl::Status&)>;

  FileChangeRunner(LocalPartitionRegistry& partitions, DirtyReplicaQueue& pending,
                   ShardRunState& run_state, FileWorkQueue& queue, DiskHangDetector& disk,
                   const Clock& clock)
      : partitions_(partitions),
        pending_(pending),
        run_state_(run_state),
        queue_(queue),
        disk_(disk),
        clock_(clock) {}

  // `callback` is called when a truncation has ended, successfully or not. It may remove the
  // replica.
  void SetOnTruncated(OnTruncated callback) { on_truncated_ = std::move(callback); }

  // Queues the file operations that the replica's FileChangePlanner requests, such as a segment
  // roll.
  void Offer(Replica& replica);
  // Runs one file operation of the replica. `begin` creates it when no other file operation of the
  // replica is running. `done` gets the result once.
  void Run(const Replica& replica, FileWorkQueue::Lane lane, Begin begin, Done done);

 private:
  Replica* Find(const PartitionId& id, uint64_t incarnation);
  void Queue(const Replica& replica, FileWorkQueue::Lane lane);
  void Finish(Replica* replica, const absl::Status& result, Done& done);

  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  ShardRunState& run_state_;
  FileWorkQueue& queue_;
  DiskHangDetector& disk_;
  const Clock& clock_;
  OnTruncated on_truncated_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_FILE_CHANGE_RUNNER_H_
