#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_PRODUCER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_PRODUCER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/produce.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// An idempotent Kafka producer for one partition. It has up to five batches in flight, and repeats
// each of them until it is acknowledged. The history checker judges its records.
class KafkaProducer {
 public:
  // The references must outlive this object.
  KafkaProducer(KafkaClient& client, Recorder& recorder, Coverage& coverage, int32_t partition);

  void Stop() { is_stopping_ = true; }
  bool idle() const { return unacknowledged_.empty(); }

 private:
  struct Batch {
    Buffer bytes;
    // The place of its record in the history.
    size_t send = 0;
  };

  Future<bool> Run();
  void AddBatch(int64_t producer_id);
  // Sends all unacknowledged batches at once. Returns false if one has failed.
  Future<bool> SendAll();
  kafka::ProduceRequest RequestFor(const Batch& batch) const;
  void Acknowledge(const Batch& batch, int64_t offset);

  KafkaClient& client_;
  Recorder& recorder_;
  Coverage& coverage_;
  const int32_t partition_;
  std::deque<Batch> unacknowledged_;
  int32_t next_sequence_ = 0;
  bool is_stopping_ = false;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_PRODUCER_H_
