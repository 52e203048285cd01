#ifndef CONCLAVE_COMMON_DATA_RECORD_REFUSED_RECORDS_H_
#define CONCLAVE_COMMON_DATA_RECORD_REFUSED_RECORDS_H_

#include <cstddef>
#include <vector>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_check.h"
#include "conclave/v1/produce.pb.h"

namespace conclave {

// Adds the records of `batch` that violate `limits` to `result.refused_records` (KIP-467). `error`
// is the result of CheckProduced() for the same arguments. Adds nothing if the error does not
// concern single records, if the batch has only one record, or if it is malformed or very large.
void AddRefusedRecords(const Buffer& batch, const ProduceLimits& limits, const absl::Status& error,
                       v1::ProducePartitionResult& result);

// Builds new batches of at most `max_batch_bytes` from the valid records of a refused batch, in
// order. `error` and `result` must be those of the call to AddRefusedRecords(). Returns no batch if
// the error concerns all records, or if the batch has sequence numbers.
std::vector<Buffer> AcceptableBatches(const Buffer& batch, size_t max_batch_bytes,
                                      const absl::Status& error,
                                      const v1::ProducePartitionResult& result);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_REFUSED_RECORDS_H_
