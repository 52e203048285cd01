#ifndef CONCLAVE_COMMON_DATA_RECORD_BATCH_CHECK_H_
#define CONCLAVE_COMMON_DATA_RECORD_BATCH_CHECK_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"

// Checks for record batches. The leader checks every record of a batch from a producer
// (CheckProduced). Followers, readers and recovery check only the header and the CRC (CheckBatch,
// CheckBatchRun), because the leader has already checked the records. All functions are safe for
// arbitrary bytes.
namespace conclave {

// The maximum size of the records of a batch after decompression: eight times the greatest value
// that max.message.bytes can have. Leaders refuse larger batches, and readers do not decompress
// them.
inline constexpr size_t kMaxUnpackedBytes = size_t{256} << 20;
// The most headers that a record may have. This limits memory use: a header of 2 encoded bytes
// needs at least 40 bytes after decoding.
inline constexpr int32_t kMaxRecordHeaders = 100'000;

// Checks that the magic byte, the length, the offsets and the record count of a header are valid
// and consistent. Returns CORRUPT_MESSAGE otherwise. Does not check the CRC.
absl::Status CheckBatchHeader(const BatchHeader& header);

// Checks that `batch` is exactly one batch with a valid header and a correct CRC. Returns
// CORRUPT_MESSAGE otherwise.
absl::StatusOr<BatchHeader> CheckBatch(const Buffer& batch);

struct PlacedBatch {
  // The position of the batch's first byte in the buffer.
  size_t position = 0;
  BatchHeader header;
};

// Checks one or more consecutive batches, as a replica receives or reads them. Returns
// CORRUPT_MESSAGE, with the position of the first invalid batch, if a batch is invalid or
// incomplete, or if offsets overlap or do not increase. The result is empty for an empty buffer.
absl::StatusOr<std::vector<PlacedBatch>> CheckBatchRun(const Buffer& run);

// The limits of a topic for batches from producers.
struct ProduceLimits {
  size_t max_batch_bytes = 0;
  // The broker's current time. The next two fields limit how far a timestamp may be after or before
  // it. Absent: no limit.
  WallTime now;
  std::optional<Duration> timestamp_after_max;
  std::optional<Duration> timestamp_before_max;
  // True if all records get `now` as their timestamp (KIP-32). The timestamp limits then do not
  // apply.
  bool log_append_time = false;
  // True if the topic is compacted.
  bool requires_keys = false;
  // The name of the topic, for error messages.
  std::string_view topic = {};
};

// The result of CheckProduced().
struct ProducedBatch {
  // The bytes to store. They are the bytes of the producer, except that the greatest timestamp and
  // the attributes in the header may have changed.
  Buffer bytes;
  // The header of `bytes`.
  BatchHeader header;
};

// Checks one batch from a producer: its header, its CRC and each of its records. Returns the first
// error, in this order:
//   MESSAGE_TOO_LARGE             larger than max_batch_bytes
//   CORRUPT_MESSAGE               see CheckBatch()
//   UNSUPPORTED_COMPRESSION_TYPE  see CheckCodec()
//   INVALID_RECORD                no records, or gaps between their offsets; a control batch;
//                                 unknown attributes; a producer id that is invalid, has no epoch
//                                 or sequence number, or contradicts the transactional bit
//   INVALID_RECORD, MESSAGE_TOO_LARGE  malformed records, see CheckRecords()
//   INVALID_RECORD                a record has no key although the topic requires keys
//   INVALID_TIMESTAMP             a record's timestamp is below -1 or outside the limits of the
//                                 topic
//
// The greatest timestamp in the header decides what a search by timestamp finds and when retention
// deletes a segment. If it differs from the greatest timestamp of the records, this function
// corrects it and the CRC, as Kafka's brokers do. The topic decides the timestamp type, whatever
// the producer has set. The mark for a delete horizon (KIP-534) is removed.
absl::StatusOr<ProducedBatch> CheckProduced(const Buffer& batch, const ProduceLimits& limits);

// Returns the batch with another header and a correct CRC. The records are not copied.
ProducedBatch WithHeader(const Buffer& batch, BatchHeader header);

// Returns UNSUPPORTED_COMPRESSION_TYPE for a number that does not belong to any codec.
absl::Status CheckCodec(const BatchHeader& header);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_RECORD_BATCH_CHECK_H_
