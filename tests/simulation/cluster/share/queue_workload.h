#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_WORKLOAD_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/group/coordinator_caller.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "tests/simulation/cluster/share/kafka_queue_member.h"
#include "tests/simulation/cluster/share/queue_worker.h"
#include "tests/simulation/cluster/transactions/transaction_ledger.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// A share group with retries and dead letters, whose members use both protocols and crash. It reads
// the topics of other workloads, and so meets their retention, tiers, compaction and transactions.
// The topic for dead letters must exist. The members start when the feature level allows it.
class QueueWorkload : public FaultSchedule {
 public:
  // With `transactions`, the group also reads their topic. All arguments must outlive this object.
  QueueWorkload(Cluster& cluster, const Random& random, Coverage& coverage,
                const std::string& topic, int partitions, const TransactionLedger* transactions);

  // The machines of the clients, for faults of the network.
  std::vector<std::string> Names();
  void End() { Finish(); }
  // Waits until the group has finished all records, and checks them. The producers must have
  // stopped. Returns true if the simulation can continue.
  bool CheckFinal();

 private:
  void Configure();
  void StartMembers();
  // Returns the description of what the group has not finished; empty if there is nothing.
  std::string WhatIsLeft();

  Cluster& cluster_;
  std::vector<std::string> topics_;
  const int partitions_;
  const TransactionLedger* const transactions_;
  QueueLedger ledger_;
  client::CoordinatorCaller coordinator_;
  std::deque<QueueWorker> workers_;
  std::optional<KafkaQueueMember> kafka_member_;
  // The sum of the totals in the last description, for each partition of the first topic.
  std::map<int, int64_t> finished_;
  bool is_configured_ = false;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_WORKLOAD_H_
