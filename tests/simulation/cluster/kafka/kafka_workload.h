#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_WORKLOAD_H_

#include <deque>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/kafka/classic_member.h"
#include "tests/simulation/cluster/kafka/group_ledger.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/kafka/kafka_consumer.h"
#include "tests/simulation/cluster/kafka/kafka_producer.h"
#include "tests/simulation/cluster/kafka/migrating_member.h"
#include "tests/simulation/cluster/kafka/polling_member.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// The Kafka clients of a simulation: a producer for each partition, a consumer, a classic group and
// a group of KIP-848. They start at once. The topic must keep all its records.
class KafkaWorkload {
 public:
  // The references must outlive this object. `migrates` adds a group whose members change their
  // protocol.
  KafkaWorkload(Cluster& cluster, const Random& random, Recorder& recorder, Coverage& coverage,
                const std::string& topic, int partitions, bool migrates);
  ~KafkaWorkload();

  // The names of the clients' machines.
  std::vector<std::string> Names();
  // The producers send no new records, and the members stay in their groups.
  void Stop();
  // Returns what the clients have not achieved yet after Stop(); empty if they are finished.
  std::string WhatIsLeft();

 private:
  std::deque<KafkaClient> clients_;
  GroupLedger classic_ledger_;
  GroupLedger polling_ledger_;
  GroupLedger migrating_ledger_;
  ClassicKafkaMember::Assignments assignments_;
  PartitionLease::Owners owners_;
  PartitionLease::Owners migrating_owners_;
  std::deque<KafkaProducer> producers_;
  std::deque<KafkaConsumer> consumers_;
  std::deque<ClassicKafkaMember> classic_members_;
  std::deque<PollingKafkaMember> polling_members_;
  std::deque<MigratingKafkaMember> migrating_members_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_WORKLOAD_H_
