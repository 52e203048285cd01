#ifndef CONCLAVE_COMMON_DATA_TIER_TIER_COMMIT_H_
#define CONCLAVE_COMMON_DATA_TIER_TIER_COMMIT_H_

#include <compare>
#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave {

// Says who may change the tier of a partition: one leader, in one of its epochs, for one owner of
// the bucket. A later authority compares as greater.
struct TierAuthority {
  // The number of the bucket's owner.
  int32_t owner = 0;
  LeaderEpoch leader_epoch;
  // The epoch of the leader's broker. A broker may restart and keep its leader epoch.
  BrokerEpoch broker_epoch;

  friend auto operator<=>(const TierAuthority&, const TierAuthority&) = default;
};

// Returns the authority of the partition's present leader; nullopt if the partition has no leader,
// or if the cluster may not write to a bucket.
std::optional<TierAuthority> AuthorityOver(const MetadataImage& image, const PartitionId& id);

// The request of a leader to replace the pointer of its partition.
struct TierCommit {
  TierAuthority authority;
  int64_t replaced_generation = 0;
  v1::TierPointer pointer;
};

// Returns OK if the pointer of `commit` may replace `current`, or is the same already. `present` is
// the authority that the metadata gives now. The errors are FENCED_LEADER_EPOCH,
// INVALID_UPDATE_VERSION and INVALID_REQUEST. See docs/decisions/0079-records-in-a-bucket.md.
absl::Status CheckTierCommit(const TierCommit& commit, const TierAuthority& present,
                             const v1::TierPointer& current);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_TIER_TIER_COMMIT_H_
