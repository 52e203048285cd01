#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_FOLLOWER_APPENDER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_FOLLOWER_APPENDER_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "broker/partition/replica/replica.h"
#include "broker/replication/follower_replica.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Passes the records of one leader to the replicas that follow it. If a log must change its files
// first, such as for a new segment, its records wait here, while other partitions go on.
//
// Not thread-safe; use it on the shard's executor.
class FollowerAppender {
 public:
  struct Message {
    replication::FetchSession session;
    LeaderEpoch leader_epoch;
    replication::FollowerReplica::Data data;
  };
  // Called after an attempt to append, with the follower's next action from
  // FollowerReplica::OnData() or OnAppendFailed().
  using OnResult = std::function<void(Replica&, const replication::FollowerReplica::Next&)>;

  // If more than `max_bytes` wait in total, the partition that receives another message discards
  // its waiting records and ends its fetch session. The leader sends them again.
  explicit FollowerAppender(OnResult on_result, size_t max_bytes = WaitingAppends::kMaxBytes)
      : on_result_(std::move(on_result)), max_bytes_(max_bytes) {}

  // Appends the records of `message`, or queues them until the log is ready. `replica` must be a
  // follower. The caller must add it to the DirtyReplicaQueue.
  void Deliver(Replica& replica, Message message);
  // Discards the waiting records of a partition.
  void Forget(const PartitionId& id);

 private:
  using Messages = std::deque<Message>;

  // Appends as many batches as the log accepts now, and removes them from `message`. Returns false
  // if the rest must wait.
  bool TryAppend(Replica& replica, Message& message);
  void Wait(Replica& replica, const std::shared_ptr<Messages>& messages);
  void Resume(Replica& replica, const std::shared_ptr<Messages>& messages);
  void Fail(Replica& replica, const absl::Status& why);

  const OnResult on_result_;
  const size_t max_bytes_;
  // The messages that wait to be appended. Each queue is non-empty and belongs to one fetch
  // session.
  std::map<PartitionId, std::shared_ptr<Messages>> waiting_;
  size_t bytes_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_FOLLOWER_APPENDER_H_
