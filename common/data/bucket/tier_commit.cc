#include "common/data/bucket/tier_commit.h"

#include "common/base/error/error.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave {

std::optional<TierAuthority> AuthorityOver(const MetadataImage& image, const PartitionId& id) {
  const Partition* partition = image.FindPartition(id);
  const int32_t owner = BucketOwnerOf(image);
  if (owner == 0 || partition == nullptr || partition->leader == kNoBroker) return std::nullopt;
  return TierAuthority{owner, partition->leader_epoch, image.FindBroker(partition->leader)->epoch};
}

absl::Status CheckTierCommit(const TierCommit& commit, const TierAuthority& present,
                             const v1::TierPointer& current) {
  const v1::TierPointer& next = commit.pointer;
  // The leader repeats a commit whose answer was lost.
  if (next.SerializeAsString() == current.SerializeAsString()) return absl::OkStatus();
  if (commit.authority != present) {
    return MakeError(v1::FENCED_LEADER_EPOCH,
                     "the upload comes from an earlier leader: it has the leader epoch ",
                     commit.authority.leader_epoch.value(), ", the broker epoch ",
                     commit.authority.broker_epoch.value(), " and the owner ",
                     commit.authority.owner);
  }
  if (commit.replaced_generation != current.generation()) {
    return MakeError(v1::INVALID_UPDATE_VERSION, "the upload continues the generation ",
                     commit.replaced_generation, " of the tier, but that has the generation ",
                     current.generation());
  }
  // A new owner may lower the offsets, because it continues the newest root in the bucket. A backup
  // may be replaced as a whole, because the disks have its records.
  const bool goes_back = next.owner() == current.owner() && !current.is_backup() &&
                         (next.log_start() < current.log_start() || next.end() < current.end());
  if (goes_back || next.owner() != present.owner || next.generation() <= current.generation() ||
      next.log_start() < 0 || next.log_start() > next.end()) {
    return MakeError(v1::INVALID_REQUEST, "a tier with the offsets ", next.log_start(), " to ",
                     next.end(), " and the generation ", next.generation(),
                     " cannot follow one with the offsets ", current.log_start(), " to ",
                     current.end(), " and the generation ", current.generation());
  }
  return absl::OkStatus();
}

}  // namespace conclave
