#ifndef CONCLAVE_BROKER_COORDINATOR_RECORD_BATCHES_H_
#define CONCLAVE_BROKER_COORDINATOR_RECORD_BATCHES_H_

#include <cstddef>
#include <vector>

#include "broker/coordinator/types.h"

namespace conclave::coordinator {

// A coordinator's batches must stay within the size limit for produced batches, because all readers
// of a log assume that limit.
inline constexpr size_t kMaxCoordinatorBatchBytes = size_t{31} << 20;

// Divides the records of one operation into batches, in their order. Only an operation with very
// many offsets needs several batches, and offsets need not be written atomically. Batches are
// filled from the end, so that the member records, which come last, stay in one batch.
std::vector<std::vector<Record>> SplitIntoBatches(std::vector<Record> records,
                                                  size_t max_bytes = kMaxCoordinatorBatchBytes);

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_RECORD_BATCHES_H_
