#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_FIRST_BATCHES_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_FIRST_BATCHES_H_

#include "common/types/time.h"

namespace conclave::kafka {

// Protects the order of an idempotent producer's first batches on one connection.
//
// Like Kafka, a partition accepts any sequence number from a producer that it does not know. If it
// refuses the first batch, for example because its log is still being created, it must not store
// the second one, which the client may have sent already. So the rule is suspended while a first
// batch is unanswered or has recently been refused. Not thread-safe.
class FirstBatches {
 public:
  // Returns the value for v1::ProduceRequest::strict_first_sequence.
  bool IsStrict(MonotonicTime now) const { return unanswered_ > 0 || now < strict_until_; }

  // Report a batch whose sequence number is 0.
  void Sent() { ++unanswered_; }
  void Answered(bool is_stored, MonotonicTime now) {
    --unanswered_;
    if (!is_stored) strict_until_ = now + kCaution;
  }

 private:
  // The batches that the client has sent before it saw the refusal arrive within this time.
  static constexpr Duration kCaution = Duration::Seconds(10);

  int unanswered_ = 0;
  MonotonicTime strict_until_ = MonotonicTime::FromNanoseconds(INT64_MIN);
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_FIRST_BATCHES_H_
