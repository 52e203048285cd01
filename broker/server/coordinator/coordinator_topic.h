#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_TOPIC_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_TOPIC_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/partition/replica_manager.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/failover_caller.h"
#include "conclave/v1/group.pb.h"

namespace conclave::broker {

// The internal topic of one kind of coordinator, as one shard sees it. It finds the coordinator of
// a key, which is a group or a transactional id. It creates the topic when it is first needed.
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped. All references must
// outlive it.
class CoordinatorTopic {
 public:
  // `controllers` must call back on `executor`.
  CoordinatorTopic(const coordinator::Kind& kind, const ReplicaManager& replicas,
                   FailoverCaller& controllers, Executor& executor)
      : kind_(kind), replicas_(replicas), controllers_(controllers), executor_(executor) {}

  const coordinator::Kind& kind() const { return kind_; }
  // The number of partitions; 0 until the topic exists.
  int32_t partitions() const;
  // Returns the replica if this shard has it; otherwise nullptr.
  const Replica* FindReplica(int32_t partition) const;
  // Returns the leader of the partition. The hint is empty if the topic does not exist, or if this
  // broker is the leader but its lease has expired.
  v1::NodeHint HintOf(int32_t partition) const;
  // Returns an error if this broker leads the partition, but its leadership lease has expired.
  absl::Status CheckConfirmed(int32_t partition) const;
  // Returns COORDINATOR_NOT_AVAILABLE if any partition has no leader.
  absl::Status CheckAllLed() const;

  // Returns the coordinator of `key`, with its address at the client's listener. Errors:
  // COORDINATOR_NOT_AVAILABLE if the topic does not exist yet, or if the partition has no leader.
  absl::StatusOr<v1::FindCoordinatorResponse> Find(const std::string& key,
                                                   const std::string& listener = "");
  // Returns the error for a client whose group or transactional id has no coordinator on this
  // shard.
  absl::Status NotHere(const std::string& key, const v1::FindCoordinatorResponse& found) const;

 private:
  const Topic* topic() const { return replicas_.image().FindTopic(kind_.topic); }
  std::string NameOf(const std::string& key) const;
  void Create();
  void WarnOfFewReplicas(int32_t replicas) const;

  const coordinator::Kind kind_;
  const ReplicaManager& replicas_;
  FailoverCaller& controllers_;
  Executor& executor_;
  bool is_creating_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_TOPIC_H_
