#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCER_SEQUENCE_GUARD_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCER_SEQUENCE_GUARD_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::kafka {

// Protects the order of an idempotent producer's batches on one connection.
//
// Like Kafka, a partition accepts any sequence number from a producer that is new or has expired.
// If it refuses the first batch, it must not store the second one, which the client may have sent
// already. The first one could never be stored afterwards. So the sequence check is strict while an
// earlier batch is unanswered or has recently been refused. Not thread-safe.
class ProducerSequenceGuard {
 public:
  // The batches of one producer for one partition.
  struct Key {
    size_t topic_hash = 0;
    int32_t partition = 0;
    ProducerId producer;
    ProducerEpoch epoch;

    friend auto operator<=>(const Key&, const Key&) = default;
  };
  struct Batch {
    Key key;
    int32_t sequence = 0;
  };

  // Registers an in-flight batch. Returns true if the partition must require sequence number 0 from
  // an unknown producer (v1::ProducePartition::strict_first_sequence).
  bool Sent(const Batch& batch, MonotonicTime now);
  void Answered(const Batch& batch, bool is_stored, MonotonicTime now);
  size_t EstimatedBytes() const { return firsts_.size() * 80; }

 private:
  struct First {
    int32_t sequence = 0;
    MonotonicTime ends_at = MonotonicTime::Never();
  };

  // The earliest batch of each producer and partition that is not known to be stored.
  std::map<Key, First> firsts_;
  MonotonicTime next_cleanup_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCER_SEQUENCE_GUARD_H_
