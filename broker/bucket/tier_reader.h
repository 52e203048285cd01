#ifndef CONCLAVE_BROKER_BUCKET_TIER_READER_H_
#define CONCLAVE_BROKER_BUCKET_TIER_READER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/bucket/manifest.h"
#include "broker/log/derived/aborted_transactions.h"
#include "broker/log/log_reader.h"
#include "broker/log/segments/timestamp_search.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

struct TierRead {
  // The batches that were read. They may share a larger buffer, which is at most twice their size.
  // They must not be changed.
  log::LogRead read;
  // The aborted transactions to which these batches may belong.
  log::AbortedTransactions aborted;
};

// Reads a partition's records from the bucket (tiered storage). It has no position, so that any
// number of clients can share it. See Manifest for the errors and for the threads. It must outlive
// its futures.
class TierReader {
 public:
  using Found = absl::StatusOr<std::optional<log::TimestampedOffset>>;

  explicit TierReader(Manifest manifest) : manifest_(std::move(manifest)) {}

  // Returns whole batches, starting with the one that contains `from`. They have at most
  // `max_bytes`, but there is at least one. The reader also prefetches the next records. It
  // prefetches more if `from` was in the cache, because the client then probably reads in sequence.
  // Returns INVALID_REQUEST if `from` is not in the tier.
  Future<absl::StatusOr<TierRead>> Read(Offset from, size_t max_bytes) const;

  // FindTimestamp() and FindMaxTimestamp() search the records in the bucket by timestamp, as
  // log::LogReader does on disk. Search the bucket before the local log, because timestamps are not
  // sorted.
  Future<Found> FindTimestamp(int64_t timestamp_ms) const;
  Future<Found> FindMaxTimestamp() const;

 private:
  Future<Found> FindInObject(v1::TierExtent extent, int64_t timestamp_ms, Offset from) const;

  const Manifest manifest_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_TIER_READER_H_
