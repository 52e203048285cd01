#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_POLLING_MEMBER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_POLLING_MEMBER_H_

#include <cstdint>
#include <string>

#include "common/base/executor/future.h"
#include "common/data/kafka/messages/consumer_group_heartbeat.h"
#include "tests/simulation/cluster/kafka/group_ledger.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/kafka/partition_lease.h"

namespace conclave::cluster_sim {

// A Kafka member of a group of KIP-848. It checks that it never gets a partition that another
// member still owns. Until Calm(), it sometimes leaves, or forgets its id like a process that has
// crashed.
class PollingKafkaMember {
 public:
  // The arguments must outlive this object. `uses_classic` is null unless the member takes turns
  // with a MigratingKafkaMember; see there.
  PollingKafkaMember(KafkaClient& client, GroupLedger& ledger, PartitionLease::Owners& owners,
                     bool* uses_classic = nullptr);

  void Calm() { is_calm_ = true; }
  const GroupLedger::Owned& owned() const { return lease_.owned(); }

 private:
  Future<bool> Run();
  // Returns false if the member must look for the coordinator again.
  Future<bool> Heartbeat();
  Future<bool> LeaveOrCrash();
  kafka::ConsumerGroupHeartbeatRequest NextHeartbeat() const;
  void Adopt(const kafka::ConsumerGroupHeartbeatResponse::Assignment& assignment);
  void StartAgain();

  KafkaClient& client_;
  GroupLedger& ledger_;
  PartitionLease lease_;
  bool* const uses_classic_;
  std::string coordinator_;
  std::string id_;
  int32_t epoch_ = 0;
  // True if the next heartbeat must have all fields, and if it must report the owned partitions.
  bool must_send_all_ = true;
  bool must_report_ = true;
  bool is_calm_ = false;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_POLLING_MEMBER_H_
