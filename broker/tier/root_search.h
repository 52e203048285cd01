#ifndef CONCLAVE_BROKER_TIER_ROOT_SEARCH_H_
#define CONCLAVE_BROKER_TIER_ROOT_SEARCH_H_

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/tier/format/object_name.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

// Returns the names of a partition's objects of one kind. `client` must outlive the future.
Future<absl::StatusOr<std::vector<ObjectName>>> ListNames(bucket::BucketClient& client,
                                                          PartitionId partition, ObjectKind kind);

// The newest root of a partition is the last committed one, or continues it. In both functions,
// the result is nullopt if the partition has no root, and `client` must outlive the future.

Future<absl::StatusOr<std::optional<ObjectName>>> FindNameOfNewestRoot(bucket::BucketClient& client,
                                                                       PartitionId partition);

struct FoundRoot {
  v1::TierPointer pointer;
  v1::TierRoot root;
};

// Finds a tier without its pointer, for a cluster that is restored or whose quorum was recovered.
// A root that cannot be read is an error, because an older one would lose records in silence. Until
// the caller has claimed the bucket, its owner may delete objects of the result.
Future<absl::StatusOr<std::optional<FoundRoot>>> FindNewestRoot(bucket::BucketClient& client,
                                                                PartitionId partition);

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_ROOT_SEARCH_H_
