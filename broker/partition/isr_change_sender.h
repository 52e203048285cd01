#ifndef CONCLAVE_BROKER_PARTITION_ISR_CHANGE_SENDER_H_
#define CONCLAVE_BROKER_PARTITION_ISR_CHANGE_SENDER_H_

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/failover_caller.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

// Sends the ISR changes that leaders propose to the active controller (KIP-497). One request
// contains the proposals of many partitions, and only one request is in flight at a time. If the
// controller accepts a proposal, the leader learns this from the metadata. If the controller
// refuses it, this class notifies the leader.
//
// Not thread-safe; used on the shard's executor, and destroyed after that has stopped.
class IsrChangeSender {
 public:
  // `controllers` must call back on `executor`. All references must outlive this object.
  IsrChangeSender(BrokerId self, LocalPartitionRegistry& partitions, DirtyReplicaQueue& pending,
                  FailoverCaller& controllers, Executor& executor);

  void SetBrokerEpoch(BrokerEpoch epoch) { epoch_ = epoch; }
  // Adds a proposal to the next request. It replaces an earlier one for the same partition.
  void Propose(const PartitionId& id, LeaderEpoch leader_epoch,
               const replication::LeaderReplica::Proposal& proposal);
  // Sends all queued ISR changes. If a request is in flight, sends them after its response.
  void Flush();

 private:
  void OnResponse(const v1::AlterPartitionRequest& request,
                  absl::StatusOr<v1::AlterPartitionResponse> response);
  // Notifies the leader if its proposal has failed.
  void OnResult(const v1::PartitionAlteration& proposal, const absl::Status& status);
  // Returns the replica if it still leads the partition and waits for the result of `proposal`;
  // otherwise an empty handle.
  ReplicaHandle FindWaitingLeader(const v1::PartitionAlteration& proposal);

  const BrokerId self_;
  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  FailoverCaller& controllers_;
  Executor& executor_;
  BrokerEpoch epoch_;
  std::map<PartitionId, v1::PartitionAlteration> proposals_;
  bool request_in_flight_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_ISR_CHANGE_SENDER_H_
