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

// Simulates a Kafka consumer that switches between the two group protocols until Calm() is called.
// This class sends the requests of the classic protocol, with an eager or a cooperative assignor. A
// PollingKafkaMember sends those of KIP-848.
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
  // True while the consumer uses the classic protocol. The member that leaves the group changes the
  // value.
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
