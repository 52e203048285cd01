#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CHANGES_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CHANGES_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/file_change.h"
#include "broker/partition/disk/disk_watch.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/run_state.h"
#include "broker/partition/replica/partition_states.h"
#include "broker/partition/replica/pending_replicas.h"
#include "common/base/clock/clock.h"

namespace conclave::broker {

// Runs the FileChanges of replicas in the FileWorkQueue, and applies their results. No change
// begins after the broker has begun to stop.
//
// Not thread-safe; use it on the shard's executor. All references must outlive this
// object. Destroy it after the executors have stopped.
class ReplicaChanges {
 public:
  // Returns nullopt if the replica needs no change.
  using Begin = absl::AnyInvocable<absl::StatusOr<std::optional<log::FileChange>>(Replica&)>;
  // Called with the result of the change or the error of Begin. The replica is nullptr if it was
  // removed or the broker is stopping.
  using Done = absl::AnyInvocable<void(Replica*, const absl::Status&)>;
  using OnTruncated = std::function<void(const PartitionId&, const absl::Status&)>;

  ReplicaChanges(PartitionStates& partitions, PendingReplicas& pending, RunState& run_state,
                 FileWorkQueue& queue, DiskWatch& disk, const Clock& clock)
      : partitions_(partitions),
        pending_(pending),
        run_state_(run_state),
        queue_(queue),
        disk_(disk),
        clock_(clock) {}

  // `callback` is called when a truncation has ended, successfully or not. It may remove the
  // replica.
  void SetOnTruncated(OnTruncated callback) { on_truncated_ = std::move(callback); }

  // Queues the changes that the replica itself needs.
  void Offer(Replica& replica);
  // Calls `begin` when no other change of the replica is running, and `done` once afterwards.
  void Run(const Replica& replica, FileWorkQueue::Lane lane, Begin begin, Done done);

 private:
  Replica* Find(const PartitionId& id, uint64_t incarnation);
  void Queue(const Replica& replica, FileWorkQueue::Lane lane);
  // Returns the change that the replica needs in this lane.
  static std::optional<log::FileChange> BeginOwn(Replica& replica, FileWorkQueue::Lane lane);
  void Finish(Replica* replica, const absl::Status& result, Done& done);

  PartitionStates& partitions_;
  PendingReplicas& pending_;
  RunState& run_state_;
  FileWorkQueue& queue_;
  DiskWatch& disk_;
  const Clock& clock_;
  OnTruncated on_truncated_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_CHANGES_H_
