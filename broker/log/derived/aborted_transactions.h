#ifndef CONCLAVE_BROKER_LOG_DERIVED_ABORTED_TRANSACTIONS_H_
#define CONCLAVE_BROKER_LOG_DERIVED_ABORTED_TRANSACTIONS_H_

#include <map>
#include <optional>
#include <utility>

#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

// The aborted transactions in the part of a log that one read or one compaction covers. The object
// does not refer to the log, so any thread can use it.
class AbortedTransactions {
 public:
  void Add(ProducerId producer, Offset first_offset, Offset marker) {
    markers_[{producer, first_offset}] = marker;
  }

  // Returns the first offset of the transaction to which a batch or a marker belongs; nullopt if it
  // belongs to no aborted transaction in this set.
  std::optional<Offset> FirstOffsetOf(const BatchHeader& header) const;
  // Returns true if the batch has records of an aborted transaction in this set.
  bool Contains(const BatchHeader& header) const;
  // Replaces the batches of aborted transactions by empty batches with the same offsets. `batches`
  // must be whole batches.
  Buffer Hide(Buffer batches) const;

 private:
  // The offset of each marker, by the producer and the first offset of the transaction.
  std::map<std::pair<ProducerId, Offset>, Offset> markers_;
};

// Returns an empty batch with the offsets of `header`, which belongs to no producer.
Buffer AnonymousEmptyBatch(BatchHeader header);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_DERIVED_ABORTED_TRANSACTIONS_H_
