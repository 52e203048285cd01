#ifndef CONCLAVE_COMMON_DATA_RECORD_TRANSACTION_MARKER_H_
#define CONCLAVE_COMMON_DATA_RECORD_TRANSACTION_MARKER_H_

#include <cstdint>
#include <optional>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/producer_id_ranges.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"

namespace conclave {

// The id of a transactional producer names the partition of __transaction_state that knows the
// producer, because batches lack the transactional id.
inline constexpr int kCoordinatorPartitionShift = 56;

inline bool IsTransactionalProducer(ProducerId id) {
  return id.value() >= kFirstTransactionalProducerId;
}
inline int32_t CoordinatorPartitionOf(ProducerId id) {
  return static_cast<int32_t>((id.value() - kFirstTransactionalProducerId) >>
                              kCoordinatorPartitionShift);
}

// Version 0.2.0 could give one producer id to several transactional ids (docs/decisions/0059). Its
// ids are called *legacy* ids. They lack this bit, which the ids of all later versions have.
inline constexpr int kUniqueProducerIdBit = 31;

inline bool IsLegacyProducer(ProducerId id) {
  return IsTransactionalProducer(id) && ((id.value() >> kUniqueProducerIdBit) & 1) == 0;
}

// The coordinator numbers the transactions of each producer, modulo this value. The numbers tell a
// late message from a new one, even if the producer keeps its epoch.
inline constexpr int32_t kTransactionNumbers = 1 << 30;

// Returns true if `number` is `last` or one of the million numbers before it.
inline bool IsAtOrBefore(int32_t number, int32_t last) {
  return ((int64_t{last} - number) & (kTransactionNumbers - 1)) < (1 << 20);
}

// Ends the transaction of a producer in one partition (KIP-98).
struct TransactionMarker {
  ProducerId producer_id;
  ProducerEpoch producer_epoch;
  int32_t number = 0;
  bool is_commit = false;

  friend bool operator==(const TransactionMarker&, const TransactionMarker&) = default;
};

// Returns the control batch for a marker, in Kafka's format. Its base sequence, which clients
// ignore, has the number and the outcome. A broker therefore needs only the header.
Buffer MarkerBatch(const TransactionMarker& marker, LeaderEpoch coordinator_epoch, WallTime now);
// Returns nullopt if the batch is not a marker.
std::optional<TransactionMarker> MarkerOf(const BatchHeader& header);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_TRANSACTION_MARKER_H_
