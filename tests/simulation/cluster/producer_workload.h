#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_PRODUCER_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_PRODUCER_WORKLOAD_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "client/producer/producer.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// A producer of the client library that sends each number once.
class ProducerWorkload {
 public:
  struct Counters {
    uint64_t sent = 0;
    uint64_t acknowledged = 0;
    uint64_t refused = 0;
    uint64_t unknown = 0;
    // Records that a leader acknowledged because they were already stored.
    uint64_t duplicates = 0;
  };

  // `number` identifies this producer among those of the topic. `recorder` must outlive this
  // object.
  ProducerWorkload(Cluster& cluster, const Random& random, Recorder& recorder, std::string topic,
                   int partitions, int number);
  ~ProducerWorkload();

  const std::string& name() const { return host_.name(); }

  // Sends a record about every `mean_pause` until Stop().
  void Start(Duration mean_pause);
  void Stop() { running_ = false; }
  void Pause(Duration how_long);
  // Returns true if no record is in flight.
  bool idle() const { return open_ == 0; }

  // Returns true if each partition has acknowledged a record that was sent at `since` or later.
  bool HasProgressSince(MonotonicTime since) const;
  const Counters& counters() const { return counters_; }
  // The error of the last record that failed.
  const absl::Status& last_failure() const { return last_failure_; }

 private:
  void Next();
  void SendOne();
  void Delivered(size_t send, MonotonicTime sent_at, const client::Delivery& delivery);

  Cluster& cluster_;
  Recorder& recorder_;
  Random random_;
  const std::string topic_;
  const int partitions_;
  const uint64_t number_;
  ClientHost host_;
  std::unique_ptr<client::Producer> producer_;
  Duration mean_pause_;
  bool running_ = false;
  uint64_t open_ = 0;
  uint64_t last_value_ = 0;
  Counters counters_;
  // When the newest acknowledged record of each partition was sent.
  std::vector<MonotonicTime> acknowledged_sent_at_;
  absl::Status last_failure_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_PRODUCER_WORKLOAD_H_
