#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_CHANGELOG_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_CHANGELOG_WORKLOAD_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "client/consumer/consumer.h"
#include "client/producer/producer.h"
#include "common/base/random/random.h"
#include "common/data/metadata/partition.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// Sets and deletes keys in the only partition of a compacted topic. At the end, a new consumer must
// find exactly the latest values.
class ChangelogWorkload {
 public:
  // The topic must exist. Stop the cluster's executor before you destroy this object.
  ChangelogWorkload(Cluster& cluster, const Random& random, std::string topic);

  // Sends records until Stop().
  void Start();
  void Stop() { running_ = false; }
  // Returns true if no record is in flight.
  bool idle() const { return open_ == 0; }

  // Runs the cluster until a new consumer has read the topic. Returns "" or what is wrong.
  std::string CheckFinal();
  const CompactedHistory& history() const { return cluster_.HistoryOf(id_); }

 private:
  using Table = std::map<std::string, std::string>;

  void SendLater();
  void SendOne();
  void Poll();

  Cluster& cluster_;
  Random random_;
  const std::string topic_;
  const PartitionId id_;
  const uint64_t keys_;
  std::unique_ptr<client::Producer> producer_;
  std::unique_ptr<client::Consumer> consumer_;
  bool running_ = false;
  uint64_t open_ = 0;
  uint64_t last_value_ = 0;
  // The latest values that the consumer has read.
  Table consumed_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_CHANGELOG_WORKLOAD_H_
