#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_CLASSIC_MEMBER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_CLASSIC_MEMBER_H_

#include <cstdint>
#include <map>
#include <string>

#include "common/base/executor/future.h"
#include "common/data/kafka/messages/join_group.h"
#include "common/data/kafka/messages/sync_group.h"
#include "tests/simulation/cluster/kafka/group_ledger.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"

namespace conclave::cluster_sim {

// A member of a classic Kafka group. As the leader it assigns the partitions at random. It checks
// that all members of a generation get parts of the same assignment. Until Calm(), it sometimes
// leaves, or forgets its id like a process that has crashed.
class ClassicKafkaMember {
 public:
  // The assignment that members have received in each generation.
  using Assignments = std::map<int32_t, std::string>;

  // The references must outlive this object.
  ClassicKafkaMember(KafkaClient& client, GroupLedger& ledger, Assignments& assignments);

  void Calm() { is_calm_ = true; }
  const GroupLedger::Owned& owned() const { return owned_; }

 private:
  Future<bool> Run();
  // These three return false if the member must look for the coordinator again.
  Future<bool> Join();
  Future<bool> Heartbeat();
  bool HandleError(const char* api, kafka::ErrorCode code);
  Future<bool> LeaveOrCrash();
  kafka::SyncGroupRequest SyncFor(const kafka::JoinGroupResponse& joined);
  void Adopt(const std::string& assignment);

  KafkaClient& client_;
  GroupLedger& ledger_;
  Assignments& assignments_;
  // Empty for a dynamic member.
  const std::string instance_id_;
  std::string coordinator_;
  std::string id_;
  int32_t generation_ = -1;
  bool must_join_ = true;
  GroupLedger::Owned owned_;
  bool is_calm_ = false;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_CLASSIC_MEMBER_H_
