#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_POLLING_MEMBER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_POLLING_MEMBER_H_

#include <cstdint>
#include <map>
#include <string>

#include "common/base/executor/future.h"
#include "common/data/kafka/messages/consumer_group_heartbeat.h"
#include "tests/simulation/cluster/kafka/group_ledger.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"

namespace conclave::cluster_sim {

// A Kafka member of a group of KIP-848. It checks that it never gets a partition that another
// member still owns. Until Calm(), it sometimes leaves, or forgets its id like a process that has
// crashed.
class PollingKafkaMember {
 public:
  struct Ownership {
    // Is nullptr after the owner has given the partition up.
    const PollingKafkaMember* owner = nullptr;
    // Counts the owners of the partition.
    int64_t number = 0;
  };
  using Owners = std::map<int32_t, Ownership>;

  // The references must outlive this object.
  PollingKafkaMember(KafkaClient& client, GroupLedger& ledger, Owners& owners);

  void Calm() { is_calm_ = true; }
  const GroupLedger::Owned& owned() const { return owned_; }

 private:
  Future<bool> Run();
  // Returns false if the member must look for the coordinator again.
  Future<bool> Heartbeat();
  Future<bool> LeaveOrCrash();
  kafka::ConsumerGroupHeartbeatRequest NextHeartbeat() const;
  void Adopt(const kafka::ConsumerGroupHeartbeatResponse::Assignment& assignment);
  void GiveUp(int32_t partition);
  void StartAgain();

  KafkaClient& client_;
  GroupLedger& ledger_;
  Owners& owners_;
  std::string coordinator_;
  std::string id_;
  int32_t epoch_ = 0;
  // True if the next heartbeat must have all fields, and if it must report the owned partitions.
  bool must_send_all_ = true;
  bool must_report_ = true;
  GroupLedger::Owned owned_;
  // Until then, the coordinator cannot have removed the member.
  MonotonicTime safe_until_;
  bool is_calm_ = false;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_POLLING_MEMBER_H_
