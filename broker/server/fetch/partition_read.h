#ifndef CONCLAVE_BROKER_SERVER_FETCH_PARTITION_READ_H_
#define CONCLAVE_BROKER_SERVER_FETCH_PARTITION_READ_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/log/derived/aborted_transactions.h"
#include "broker/log/log_reader.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// The broker decodes a batch only if its decompressed size is at most this, the greatest possible
// max.message.bytes. A compressed batch can be a thousand times smaller. One response decodes about
// this much in total.
inline constexpr size_t kMostDecodedBytes = size_t{32} << 20;

// Records of one partition, in the form in which a fetch response contains them.
struct PartitionRead {
  // The batches as they are stored. If the client has asked for decoding, `records` is filled
  // instead.
  Buffer batches;
  google::protobuf::RepeatedPtrField<v1::Record> records;
  // The offset at which the next read continues.
  Offset next_offset;
  // The size of the stored batches, or of the decoded records as RecordLimits counts them.
  size_t bytes = 0;
  // The decompressed size of the batches that were decoded.
  size_t unpacked_bytes = 0;
  // The error of the read, if any. With `bytes` greater than 0, the error describes a malformed
  // batch, and `next_offset` is the offset after that batch. Otherwise the partition cannot be read
  // at `next_offset`.
  absl::Status error;
  // For each aborted batch, the producer and the first offset of its transaction. Only
  // BatchesForKafka() sets this field.
  std::vector<std::pair<ProducerId, Offset>> aborted;
  // The last batch of the read, if that batch is empty. It is not in `batches`, and does not count
  // for `bytes`. Only BatchesForKafka() sets this field.
  Buffer last_empty_batch;

  // Adds the result of the next read.
  void Append(PartitionRead next);
};

// Returns the batches of `read` as they are.
PartitionRead KeepBatches(log::LogRead read);

// Returns the batches of `read` that have records at or after `from` (docs/decisions/0060).
// Thread-safe.
PartitionRead BatchesForKafka(const log::LogRead& read, Offset from,
                              const log::AbortedTransactions& aborted);

// Returns the records of `batches` from `position` on: at most `max_bytes`, but at least one record
// if the first batch has any. Stops after a malformed batch. If the decompressed size of the first
// batch exceeds kMostDecodedBytes, the error is MESSAGE_TOO_LARGE. `partition` is the name for
// errors. Thread-safe.
PartitionRead DecodeBatches(const std::string& partition, const Buffer& batches, Offset position,
                            size_t max_bytes);

// Returns true if the batches are so quick to decode that the shard's own thread may decode them.
bool IsQuickToDecode(const Buffer& batches);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_PARTITION_READ_H_
