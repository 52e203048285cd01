#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_APPENDS_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_APPENDS_H_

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
class FollowerAppends {
 public:
  struct Message {
    replication::FetchSession session;
    LeaderEpoch leader_epoch;
    replication::FollowerReplica::Data data;
  };
  // Gets the result of FollowerReplica::OnData() or OnAppendFailed().
  using OnResult = std::function<void(Replica&, const replication::FollowerReplica::Next&)>;

  // If more than `max_bytes` wait in total, the partition that receives another message discards
  // its waiting records and ends its fetch session. The leader sends them again.
  explicit FollowerAppends(OnResult on_result, size_t max_bytes = WaitingAppends::kMaxBytes)
      : on_result_(std::move(on_result)), max_bytes_(max_bytes) {}

  // `replica` must be a follower. The caller must add it to the pending replicas.
  void Deliver(Replica& replica, Message message);
  // Discards the waiting records of a partition.
  void Forget(const PartitionId& id);

 private:
  using Messages = std::deque<Message>;

  // Appends as much as possible, and removes it from `message`. Returns false if the rest must
  // wait.
  bool TryAppend(Replica& replica, Message& message);
  void Wait(Replica& replica, const std::shared_ptr<Messages>& messages);
  void Resume(Replica& replica, const std::shared_ptr<Messages>& messages);
  void Fail(Replica& replica, const absl::Status& why);

  const OnResult on_result_;
  const size_t max_bytes_;
  // No list is empty, and the messages of a list have the same session.
  std::map<PartitionId, std::shared_ptr<Messages>> waiting_;
  size_t bytes_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_FOLLOWER_APPENDS_H_
