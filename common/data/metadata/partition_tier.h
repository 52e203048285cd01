#ifndef CONCLAVE_COMMON_DATA_METADATA_PARTITION_TIER_H_
#define CONCLAVE_COMMON_DATA_METADATA_PARTITION_TIER_H_

#include <cstdint>
#include <optional>

#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave {

// Says what the leaders of a topic upload.
enum class TierMode {
  kNone,
  // They upload all records, so that the disks need to keep only the newest ones.
  kTiered,
  // They keep a backup of a compacted topic, which stays whole on the disks.
  kBackup,
};

TierMode TierModeOf(const MetadataImage& image, const Topic& topic);

// Returns true if the bucket has records of the topic, for consumers or as a backup.
bool HasRecordsInBucket(const MetadataImage& image, const Topic& topic);

// Returns the number under which the cluster may write to its bucket. It is 0 without a bucket,
// during a restore, in a rehearsal, and from a recovery of the quorum until the next claim.
int32_t BucketOwnerOf(const MetadataImage& image);

// What the metadata says about the tier of one partition, and what follows from it for a replica.
// See docs/decisions/0080-tiers-in-the-broker.md.
struct PartitionTier {
  static PartitionTier Of(const MetadataImage& image, const Topic& topic, PartitionIndex index);

  Offset start() const { return Offset(pointer.log_start()); }
  Offset end() const { return Offset(pointer.end()); }
  // Returns true if the bucket has records for consumers. They may be the only copies.
  bool HasRecords() const { return !pointer.is_backup() && start() < end(); }
  // Returns true if a record may leave a disk only after its upload. Retention and the deletion of
  // records then move the start of the tier first, and the disks follow.
  bool LimitsDeletion() const { return mode == TierMode::kTiered || HasRecords(); }
  // A disk may give up the records below this offset, because the bucket has them.
  Offset UploadedEnd() const {
    return HasRecords() && !is_outdated && !is_leaving ? end() : Offset(0);
  }
  // Compaction must keep the tombstones from this offset on. Otherwise the bucket would keep the
  // values that they have deleted.
  Offset TombstoneLimit() const;
  // Returns the first offset that clients can read from a replica whose disk starts at
  // `local_start`.
  Offset VisibleStart(Offset local_start) const;
  // Returns false if a log lacks records of the tier, or has other ones. `epoch` is the log's
  // leader epoch for the offset before end(), if the log knows it.
  bool IsContinuedBy(Offset log_end, std::optional<LeaderEpoch> epoch) const;

  TierMode mode = TierMode::kNone;
  v1::TierPointer pointer = {};
  // True if the bucket may have a newer pointer, after a restore or a recovery of the quorum. The
  // leader must find and commit that one before it serves the partition.
  bool is_outdated = false;
  // True if the topic has remote.log.delete.on.disable, so that the bucket is about to give up its
  // records. The disks must then keep all that they have.
  bool is_leaving = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_PARTITION_TIER_H_
