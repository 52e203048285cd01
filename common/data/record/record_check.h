#ifndef CONCLAVE_COMMON_DATA_RECORD_RECORD_CHECK_H_
#define CONCLAVE_COMMON_DATA_RECORD_RECORD_CHECK_H_

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>

#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_header.h"

namespace conclave {

// The properties of a batch's records that the settings of a topic can restrict.
struct RecordSummary {
  // The smallest and the greatest timestamp, in milliseconds since 1970. Records without a
  // timestamp do not change these fields.
  int64_t min_timestamp_ms = std::numeric_limits<int64_t>::max();
  int64_t max_timestamp_ms = kNoTimestamp;
  // The index of the first record whose key is null.
  std::optional<int32_t> first_without_key;
};

// Checks every record of a batch from a producer, like Kafka's LogValidator. Every record must be
// well formed, their number must equal `header.count`, their offset deltas must be 0, 1, 2 and so
// on, and no bytes may follow the last record. Every batch that passes can be read with
// BatchReader.
//
// The function reads the records once without copying them. It decompresses in small pieces, so the
// memory needed does not depend on the size of the records. snappy_codec.h describes an exception.
//
// `header` is the header of `batch`. The batch must have passed CheckBatch() and CheckCodec() and
// must have at least one record. Returns INVALID_RECORD for malformed records, and
// MESSAGE_TOO_LARGE if the decompressed records exceed `max_unpacked_bytes`.
absl::StatusOr<RecordSummary> CheckRecords(const Buffer& batch, const BatchHeader& header,
                                           size_t max_unpacked_bytes);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_RECORD_CHECK_H_
