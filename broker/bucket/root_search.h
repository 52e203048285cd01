#ifndef CONCLAVE_BROKER_BUCKET_ROOT_SEARCH_H_
#define CONCLAVE_BROKER_BUCKET_ROOT_SEARCH_H_

#include <cstddef>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// The greatest number of objects that a broker lists in one folder of a partition.
inline constexpr size_t kMaxListedNames = 2'000'000;

// Returns the names of a partition's objects of one kind. `client` must outlive the future.
Future<absl::StatusOr<std::vector<ObjectName>>> ListNames(bucket::BucketClient& client,
                                                          PartitionId partition, ObjectKind kind);

// Returns the name of the partition's newest manifest root in the bucket; nullopt if there is none.
// That root is the last committed root, or an uncommitted successor. `client` must outlive the
// future.

Future<absl::StatusOr<std::optional<ObjectName>>> FindNameOfNewestRoot(bucket::BucketClient& client,
                                                                       PartitionId partition);

struct FoundRoot {
  v1::TierPointer pointer;
  v1::TierRoot root;
};

// Finds the newest manifest root by listing the bucket, for a cluster that is restored or whose
// quorum was recovered. An unreadable root is an error, because falling back to an older root would
// silently lose records. Until the caller has claimed the bucket, the previous owner may delete
// objects of the result. Returns nullopt if there is no root. `client` must outlive the future.
Future<absl::StatusOr<std::optional<FoundRoot>>> FindNewestRoot(bucket::BucketClient& client,
                                                                PartitionId partition);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_ROOT_SEARCH_H_
