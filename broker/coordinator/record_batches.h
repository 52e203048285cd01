#ifndef CONCLAVE_BROKER_COORDINATOR_RECORD_BATCHES_H_
#define CONCLAVE_BROKER_COORDINATOR_RECORD_BATCHES_H_

#include <cstddef>
#include <vector>

#include "broker/coordinator/types.h"

namespace conclave::coordinator {

// No batch may be larger than those of producers, because all readers of a log rely on that.
inline constexpr size_t kMaxCoordinatorBatchBytes = size_t{31} << 20;

// Divides the records of one operation into batches, in their order. Only a change of very many
// offsets needs more than one, and each offset is valid without the others. The last batch is the
// fullest, because the records of the members come last and belong together.
std::vector<std::vector<Record>> SplitIntoBatches(std::vector<Record> records,
                                                  size_t max_bytes = kMaxCoordinatorBatchBytes);

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_RECORD_BATCHES_H_
