#include "broker/partition/retention.h"

#include <algorithm>
#include <cstdint>

#include "broker/log/partition_log.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::broker {

bool ApplyRetention(Replica& replica, const MetadataImage& image, const LeadershipLease& lease) {
  const auto delete_expired = [&replica](Offset limit, DeletionReason reason) {
    const WallTime now = replica.context().clock.WallNow();
    replica.trimmer().DeleteBefore(replica.log().RetentionStart(now, limit), reason);
    return true;
  };
  if (const PartitionTier& tier = replica.metadata().tier; tier.LimitsDeletion()) {
    const Offset uploaded = std::min(tier.UploadedEnd(), replica.high_watermark());
    return delete_expired(uploaded, DeletionReason::kUploaded);
  }
  if (replica.leader() == nullptr || !lease.Holds(replica) || !IsSubjectToRetention(replica, image))
    return false;
  // An operator may have raised the retention while this broker was cut off.
  if (!lease.IsMetadataCurrent()) return false;
  // An open transaction may have filled the disks, so that its marker cannot be replicated.
  // Retention must not wait for it then.
  const bool accepts_records =
      replica.context().space.Check().ok() && replica.leader()->CheckAppendToAll().ok();
  return delete_expired(replica.ReadLimit(accepts_records), DeletionReason::kRetention);
}

bool IsSubjectToRetention(const Replica& replica, const MetadataImage& image) {
  return image.FindTopicById(replica.id().topic) != nullptr && !replica.metadata().is_linked();
}

void FreeUploadedSegment(Replica& replica) {
  constexpr uint64_t kMinBytesToRoll = uint64_t{1} << 20;
  if (replica.is_truncating()) return;
  log::PartitionLog& log = replica.log();
  const Offset end = log.EndOfOldestSegment();
  if (end <= std::min(replica.metadata().tier.UploadedEnd(), replica.high_watermark()))
    return replica.trimmer().DeleteBefore(end, DeletionReason::kUploaded);
  // A segment that keeps growing would never be uploaded as a whole.
  if (log.segment_count() == 1 && log.size_bytes() >= kMinBytesToRoll) log.Roll();
}

}  // namespace conclave::broker
