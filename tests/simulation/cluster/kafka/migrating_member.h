#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_MIGRATING_MEMBER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_MIGRATING_MEMBER_H_

#include <cstdint>
#include <string>

#include "common/base/executor/future.h"
#include "common/data/kafka/messages/join_group.h"
#include "common/data/kafka/messages/sync_group.h"
#include "tests/simulation/cluster/kafka/group_ledger.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/kafka/partition_lease.h"
#include "tests/simulation/cluster/kafka/polling_member.h"

namespace conclave::cluster_sim {

// A Kafka consumer that restarts with the other group protocol from time to time, until Calm().
// This class acts for it in the classic protocol, with an eager or a cooperative assignor. A
// PollingKafkaMember acts for it in the protocol of KIP-848.
class MigratingKafkaMember {
 public:
  // The references must outlive this object.
  MigratingKafkaMember(KafkaClient& client, GroupLedger& ledger, PartitionLease::Owners& owners);

  void Calm();
  const GroupLedger::Owned& owned() const {
    return uses_classic_ ? lease_.owned() : polling_.owned();
  }

 private:
  Future<bool> Run();
  // These four return false if the member must look for the coordinator again.
  Future<bool> Join();
  Future<bool> Sync(kafka::SyncGroupRequest request);
  Future<bool> Heartbeat();
  bool HandleError(const char* api, kafka::ErrorCode code);
  Future<bool> LeaveOrCrash();
  kafka::JoinGroupRequest NextJoin() const;
  kafka::SyncGroupRequest SyncFor(const kafka::JoinGroupResponse& joined) const;
  void StartAgain();

  KafkaClient& client_;
  GroupLedger& ledger_;
  PartitionLease lease_;
  const bool is_eager_;
  // Says which of the two protocols has its turn. The member that leaves changes it.
  bool uses_classic_ = true;
  PollingKafkaMember polling_;
  std::string coordinator_;
  std::string id_;
  int32_t generation_ = -1;
  bool must_join_ = true;
  bool has_leader_ = true;
  bool is_calm_ = false;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_MIGRATING_MEMBER_H_
