#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_OWNERSHIP_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_OWNERSHIP_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/network/bucket/bucket_client.h"

namespace conclave::bucket {

// Only one cluster may write to a bucket. That cluster has created the object with the highest
// number in the folder owners/. A cluster that is restored from the bucket takes the next number.
// docs/decisions/0079-records-in-a-bucket.md explains why this protects it from the old cluster.

// The ownership epoch of a bucket. The first cluster that claims the bucket gets 1.
using OwnerNumber = StrongInt<struct OwnerNumberTag, int32_t>;

struct Owner {
  OwnerNumber number;
  ClusterId cluster;
  // The cluster's quorum id when it took ownership of the bucket.
  QuorumId quorum;

  friend bool operator==(const Owner&, const Owner&) = default;
};

// In all functions, `client` must outlive the future.

// Returns the current owner; nullopt if the bucket has none.
Future<absl::StatusOr<std::optional<Owner>>> FindOwner(BucketClient& client);

// Makes `owner` the owner of the bucket. Its number must be 1, or one more than that of the owner
// that it replaces. Returns POLICY_VIOLATION if another cluster has claimed that number first.
// After any other error, the claim may have succeeded, and the call can be repeated.
Future<absl::Status> ClaimBucket(BucketClient& client, Owner owner);

// Returns OK if `owner` was still the owner at some moment during this call. Returns
// POLICY_VIOLATION if it was not.
Future<absl::Status> CheckOwner(BucketClient& client, Owner owner);

// Returns POLICY_VIOLATION if a restored cluster has claimed the bucket after the owner `number`.
// It needs only one read, which costs much less than the list request that CheckOwner() sends.
Future<absl::Status> CheckNotReplaced(BucketClient& client, OwnerNumber number);

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_OWNERSHIP_H_
