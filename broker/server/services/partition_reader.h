#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PARTITION_READER_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PARTITION_READER_H_

#include <cstddef>
#include <cstdint>

#include "broker/partition/replica_set.h"
#include "common/buffer/buffer.h"
#include "common/types/ids.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// The maximum size of a response, whatever the request asks for. It fits into one message.
inline constexpr int32_t kMostFetchBytes = 32 << 20;
// The broker decodes a batch only if its decompressed size is at most this, the greatest possible
// max.message.bytes. A compressed batch can be a thousand times smaller. One response decodes about
// this much in total.
inline constexpr size_t kMostDecodedBytes = size_t{32} << 20;

// The result of reading one partition.
struct PartitionRead {
  // The error, the offsets of the log, and decoded records. The next read continues at
  // result.next_offset().
  v1::FetchPartitionResult result;
  // The stored batches if they were not decoded; otherwise empty, because `result` contains the
  // records.
  Buffer batches;
  // The size of the stored batches, or of the decoded records as RecordLimits counts them.
  size_t bytes = 0;
  // The decompressed size of the batches that were decoded.
  size_t unpacked_bytes = 0;
  // True if `result` contains an error.
  bool failed = false;
};

// Reads committed records, starting at `position`. The result is empty if there are none, or if
// `max_bytes` is 0.
//
// Without `decode`, returns whole batches: at most `max_bytes`, but at least one batch.
//
// With `decode`, returns at least one record if the batch has any from `position` on. Two more
// errors are then possible. If a batch is malformed, next_offset() is the offset after that batch.
// If its decompressed size exceeds kMostDecodedBytes, the error is MESSAGE_TOO_LARGE, and
// next_offset() stays before the batch.
//
// Other errors: those of FindLeader(), CheckEpoch() and Replica::Read(), such as
// OFFSET_OUT_OF_RANGE if `position` is outside of the log.
PartitionRead ReadPartition(const ReplicaSet& replicas, const v1::FetchPartition& partition,
                            Offset position, size_t max_bytes, bool decode);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PARTITION_READER_H_
