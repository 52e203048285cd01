#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_DIRTY_REPLICA_QUEUE_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_DIRTY_REPLICA_QUEUE_H_

#include <functional>
#include <utility>
#include <vector>

#include "broker/partition/replica/replica.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Collects the replicas that have changed, and passes them to one later task. That task handles all
// changes that were made until it runs, so that they share syncs and messages.
//
// Not thread-safe; use it on `executor`, the shard's executor. Destroy it after the
// executor has stopped.
class DirtyReplicaQueue {
 public:
  // `process` receives the ids in the order in which the replicas changed first. An id may appear
  // twice if its replica was replaced.
  using Process = std::function<void(const std::vector<PartitionId>&)>;

  DirtyReplicaQueue(Executor& executor, Process process)
      : executor_(executor), process_(std::move(process)) {}

  void Add(Replica& replica) {
    // Every change of a replica calls Add(), so this check detects any change on the wrong thread.
    executor_.CheckCurrent();
    if (replica.SetPending(true)) ids_.push_back(replica.id());
    if (std::exchange(is_scheduled_, true)) return;
    executor_.Post([this] {
      is_scheduled_ = false;
      process_(std::exchange(ids_, {}));
    });
  }

 private:
  Executor& executor_;
  const Process process_;
  std::vector<PartitionId> ids_;
  bool is_scheduled_ = false;
};

// Gives access to a replica in order to change it. When the handle is destroyed, the replica is
// added to the pending replicas, so that the changes take effect. The replica must exist until
// then, so keep a handle only within one function. Can be moved, not copied.
class ReplicaHandle {
 public:
  // An empty handle: there is no replica.
  ReplicaHandle() = default;
  // `replica` may be nullptr.
  ReplicaHandle(DirtyReplicaQueue& pending, Replica* replica)
      : pending_(&pending), replica_(replica) {}
  ReplicaHandle(ReplicaHandle&& other) noexcept
      : pending_(other.pending_), replica_(std::exchange(other.replica_, nullptr)) {}
  ReplicaHandle& operator=(ReplicaHandle&&) = delete;
  ~ReplicaHandle() {
    if (replica_ != nullptr) pending_->Add(*replica_);
  }

  explicit operator bool() const { return replica_ != nullptr; }
  Replica* operator->() const { return replica_; }
  Replica& operator*() const { return *replica_; }

 private:
  DirtyReplicaQueue* pending_ = nullptr;
  Replica* replica_ = nullptr;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_DIRTY_REPLICA_QUEUE_H_
