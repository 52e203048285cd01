#ifndef CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_H_
#define CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/log_reader.h"
#include "broker/partition/leadership/leadership_context.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/delayed_requests.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/log_appender.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica/replica_watchers.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"

namespace conclave::broker {

// Gives a component of the broker access to a partition for as long as this broker leads it
// (docs/decisions/0099). Each coordinator, uploader, mirror and share partition owns one such
// object. An ended leadership never begins again. Its coroutines then fail with
// FENCED_LEADER_EPOCH, and its operations with callbacks must not be called.
//
// It owns its tasks: after its destruction, none of its callbacks and coroutines runs, and none of
// its batches is appended. Its futures never continue within a callback of the replica.
//
// Not thread-safe; use it on the shard's executor. It must outlive its futures.
class Leadership : private ReplicaWatcher {
 public:
  // The states are ordered: a later state permits more operations than an earlier state.
  enum class State {
    kEnded,
    // The controller has elected the replica, but it must first load or truncate its log.
    kElected,
    // The replica replicates its log, but its LeadershipLease has expired.
    kUnconfirmed,
    kLeading,
  };

  struct Options {
    // The minimum State that the owner requires. The leadership ends if the partition falls below
    // it.
    State needs = State::kLeading;
    // If true, the leadership continues when this broker also leads in the very next leader epoch.
    // Operations that wait at that moment still fail.
    bool outlives_epoch = false;
  };

  using Callback = DelayedRequests::Callback;
  using OnAppended = absl::AnyInvocable<void(const absl::StatusOr<AppendedBatch>&)>;

  // Creates the Leadership of a partition. Returns nullptr if the partition's State is lower than
  // `options.needs`. `context` must outlive the result.
  static std::unique_ptr<Leadership> Begin(const LeadershipContext& context, const PartitionId& id,
                                           Options options);
  ~Leadership() override;

  const PartitionId& id() const { return id_; }
  LeaderEpoch epoch() const { return epoch_; }
  State state();
  // `on_change` is called after the high watermark has changed, and after the leadership has ended.
  // It must not destroy this object.
  void SetOnChange(std::function<void()> on_change) { on_change_ = std::move(on_change); }

  // Find() and Get() return the replica, unless the leadership has ended. The pointer is valid only
  // during the current executor task.
  const Replica* Find() { return state() == State::kEnded ? nullptr : replica_; }
  absl::StatusOr<const Replica*> Get();
  // Returns a handle through which the caller can modify the replica. The leadership must be in the
  // state `needed`, or above it.
  ReplicaHandle Edit(State needed);
  // Returns true if the LeadershipLease is valid now. Check this before deleting records: a leader
  // with an expired lease may have outdated settings. state() notices an expired lease only a
  // little later.
  bool IsConfirmed();
  // Reports that an elected replica has loaded its log. It becomes the leader in a later task.
  void OnLoaded();

  // Appends a batch if the ISR has its minimum size; see LogAppender::AppendAndAwait(). Without
  // `on_committed`, nobody waits for the commit.
  bool Append(const ProducedBatch& batch, OnAppended on_appended, Callback on_committed);
  Future<absl::Status> Append(const ProducedBatch& batch);
  // Waits until the high watermark has reached `end`. For the errors, see
  // DelayedRequests::AwaitCommit().
  Future<absl::Status> AwaitCommit(Offset end);
  // Verifies with the followers that this broker is still the leader, and passes the result to
  // `done`.
  void Confirm(Callback done);

  // Returns whole batches from the disk or the bucket, also uncommitted ones. The batches of
  // aborted transactions are returned without their records.
  Future<absl::StatusOr<Buffer>> Read(ReadClient client, Offset from, size_t max_bytes);
  // Reads batches below the offset `limit` from the local log, and returns them unfiltered.
  Future<absl::StatusOr<log::LogRead>> ReadFromDisk(ReadClient client, Offset from,
                                                    size_t max_bytes, Offset limit);

  // Owns `task` until it has finished, and passes its result to `done` in a later task.
  void Run(Future<absl::Status> task, Callback done);

 private:
  Leadership(const LeadershipContext& context, Replica& replica, Options options);
  void OnReplicaChanged(const PartitionId&) override;
  bool HasReplica() const;
  // A coroutine awaits this future to resume in a later executor task, outside the current
  // callback.
  Future<bool> NextTask() const;

  const LeadershipContext& context_;
  const Options options_;
  const PartitionId id_;
  const uint64_t incarnation_;
  // This pointer is valid only if HasReplica().
  Replica* const replica_;
  const uint64_t watch_;
  LeaderEpoch epoch_;
  bool has_ended_ = false;
  std::function<void()> on_change_;
  std::list<Future<absl::Status>> tasks_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_H_
