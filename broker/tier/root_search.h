#ifndef CONCLAVE_BROKER_TIER_ROOT_SEARCH_H_
#define CONCLAVE_BROKER_TIER_ROOT_SEARCH_H_

#include <optional>

#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

struct FoundRoot {
  v1::TierPointer pointer;
  v1::TierRoot root;
};

// Finds the newest root of a partition without a pointer, for a cluster that is restored or whose
// quorum was recovered. That root is the last committed one, or continues it. Returns nullopt if
// there is none. A root that cannot be read is an error, because an older one would lose records in
// silence.
//
// Claim the bucket first; otherwise its owner may delete objects of the result. `client` must
// outlive the future.
Future<absl::StatusOr<std::optional<FoundRoot>>> FindNewestRoot(bucket::BucketClient& client,
                                                                PartitionId partition);

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_ROOT_SEARCH_H_
