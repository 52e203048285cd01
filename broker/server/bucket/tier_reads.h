#ifndef CONCLAVE_BROKER_SERVER_BUCKET_TIER_READS_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_TIER_READS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>

#include "absl/status/statusor.h"
#include "broker/bucket/tier_reader.h"
#include "broker/log/segments/timestamp_search.h"
#include "broker/server/bucket/bucket_service.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// These functions read a partition's records in the bucket (its tier) for a shard, which runs on
// `caller`. Every error has the code STORAGE_ERROR, so that clients retry and never reset their
// offsets. `bucket` must outlive the future.

// Reads whole batches from the bucket, starting with the batch that contains `from`. Returns at
// most `max_bytes`, but at least one batch.
Future<absl::StatusOr<bucket::TierRead>> ReadTier(BucketService& bucket, Executor& caller,
                                                  uint64_t bucket_id, PartitionId id,
                                                  v1::TierPointer pointer, Offset from,
                                                  size_t max_bytes);

// Answers a ListOffsets lookup from the bucket: for a timestamp, the maximum timestamp, or a batch.
Future<bucket::TierReader::Found> SearchTier(BucketService& bucket, Executor& caller,
                                             uint64_t bucket_id, PartitionId id,
                                             v1::TierPointer pointer,
                                             v1::ListOffsetsPartition asked);

// Returns the root of the manifest, which has the producers and the transactions at the tier's end.
Future<absl::StatusOr<v1::TierRoot>> ReadTierRoot(BucketService& bucket, Executor& caller,
                                                  uint64_t bucket_id, PartitionId id,
                                                  v1::TierPointer pointer);

// Returns the producers whose commit markers are not uploaded yet, unlike their records; see
// FindCutCommits().
Future<absl::StatusOr<std::set<ProducerId>>> ReadCutCommits(BucketService& bucket, Executor& caller,
                                                            uint64_t bucket_id, PartitionId id,
                                                            v1::TierPointer pointer, Offset from);

// Returns the start of the first batch, with its timestamp; nullopt if there is no batch.
std::optional<log::TimestampedOffset> StartOfFirstBatch(const Buffer& batches);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_TIER_READS_H_
