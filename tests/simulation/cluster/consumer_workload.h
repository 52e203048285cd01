#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_CONSUMER_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_CONSUMER_WORKLOAD_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/consumer/consumer.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// A consumer of the client library that reads a topic from its start.
//
// Checks that the offsets of each partition have no gaps or repetitions, that all records are
// committed, and that the position is never reset. It may skip only records that a replica has
// deleted. If brokers have racks, it reads from its own.
class ConsumerWorkload {
 public:
  // `recorder` must outlive this object. `process` names the consumer in the history.
  ConsumerWorkload(Cluster& cluster, const Random& random, Recorder& recorder, std::string topic,
                   int partitions, std::string process = "consumer");

  void Start();

  // Returns true if the consumer has read every partition up to the leader's high watermark.
  bool IsAtEnd();
  // Returns the offset of the next record of a partition.
  Offset PositionOf(int partition) const { return Offset(next_[static_cast<size_t>(partition)]); }
  uint64_t polled() const { return polled_; }
  uint64_t skips() const { return skips_; }

 private:
  void Poll();
  void Skip(const client::ConsumerEvent& event);
  void Take(const client::PartitionRecords& records, history::Time invoke);

  Cluster& cluster_;
  Recorder& recorder_;
  const std::string process_;
  const std::string topic_;
  const TopicId topic_id_;
  const int partitions_;
  std::unique_ptr<client::Consumer> consumer_;
  // The next offset of each partition.
  std::vector<int64_t> next_;
  uint64_t polled_ = 0;
  uint64_t skips_ = 0;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_CONSUMER_WORKLOAD_H_
