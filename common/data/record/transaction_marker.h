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

// The high bits of a transactional producer's id hold its partition of __transaction_state. Batches
// have no transactional id, so a leader needs these bits to find the coordinator.
inline constexpr int kCoordinatorPartitionShift = 56;

inline bool IsTransactionalProducer(ProducerId id) {
  return id.value() >= kFirstTransactionalProducerId;
}
inline int32_t CoordinatorPartitionOf(ProducerId id) {
  return static_cast<int32_t>((id.value() - kFirstTransactionalProducerId) >>
                              kCoordinatorPartitionShift);
}

// This bit is set in all transactional producer ids that were assigned after version 0.2.0. Ids
// without it are *legacy* ids, which several transactional ids may share (docs/decisions/0059).
inline constexpr int kUniqueProducerIdBit = 31;

inline bool IsLegacyProducer(ProducerId id) {
  return IsTransactionalProducer(id) && ((id.value() >> kUniqueProducerIdBit) & 1) == 0;
}

// The coordinator numbers the transactions of each producer, modulo this value. The numbers
// distinguish a delayed message of an earlier transaction from a current message, even if the
// producer keeps its epoch.
inline constexpr int32_t kTransactionNumbers = 1 << 30;

// Compares two transaction numbers, which wrap around. Returns true if `number` equals `last`, or
// is less than 2^20 steps before it.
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
// ignore, encodes the transaction number and the outcome. A broker therefore needs only the header.
Buffer MarkerBatch(const TransactionMarker& marker, LeaderEpoch coordinator_epoch, WallTime now);
// Returns nullopt if the batch is not a marker.
std::optional<TransactionMarker> MarkerOf(const BatchHeader& header);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_TRANSACTION_MARKER_H_
