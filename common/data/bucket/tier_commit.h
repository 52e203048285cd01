#ifndef CONCLAVE_COMMON_DATA_BUCKET_TIER_COMMIT_H_
#define CONCLAVE_COMMON_DATA_BUCKET_TIER_COMMIT_H_

#include <compare>
#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave {

// A fencing token for changes to a partition's tiered data. It identifies the cluster that owns the
// bucket, and the epochs of the partition's leader. A newer token compares as greater.
struct TierAuthority {
  // The epoch with which the cluster has claimed the bucket; see OwnerNumber.
  int32_t owner = 0;
  LeaderEpoch leader_epoch;
  // The broker epoch of the leader. It fences the leader's earlier process, because a restart does
  // not always change the leader epoch.
  BrokerEpoch broker_epoch;

  friend auto operator<=>(const TierAuthority&, const TierAuthority&) = default;
};

// Returns the fencing token of the partition's current leader; nullopt if the partition has no
// leader, or if the cluster may not write to a bucket.
std::optional<TierAuthority> AuthorityOver(const MetadataImage& image, const PartitionId& id);

// The request of a leader to replace the pointer to its partition's manifest in the bucket.
struct TierCommit {
  TierAuthority authority;
  int64_t replaced_generation = 0;
  v1::TierPointer pointer;
};

// Returns OK if the pointer of `commit` may replace `current`, or is the same already. `present` is
// the fencing token of the current leader, according to the metadata. The errors are
// FENCED_LEADER_EPOCH, INVALID_UPDATE_VERSION and INVALID_REQUEST. See
// docs/decisions/0079-records-in-a-bucket.md.
absl::Status CheckTierCommit(const TierCommit& commit, const TierAuthority& present,
                             const v1::TierPointer& current);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_BUCKET_TIER_COMMIT_H_
