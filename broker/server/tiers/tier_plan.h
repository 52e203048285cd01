#ifndef CONCLAVE_BROKER_SERVER_TIERS_TIER_PLAN_H_
#define CONCLAVE_BROKER_SERVER_TIERS_TIER_PLAN_H_

#include <cstdint>

#include "broker/tier/retention.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::broker {

// What a leader knows about its log when it decides what to do with the tier.
struct LogFacts {
  Offset local_start = {};
  // The last stable offset. Only records below it are uploaded.
  Offset stable = {};
  Offset tombstones_removed_below = {};
  // See Replica::requested_start() and IsLogStartMoving().
  Offset requested_start = {};
  DeletionReason requested_reason = DeletionReason::kRequested;
  bool is_log_start_moving = false;
  // The size of the log, and of its segments that have no uploaded records.
  uint64_t size_bytes = 0;
  uint64_t local_only_bytes = 0;
  // True if the partition leaves the bucket, and each replica keeps all records of the tier.
  bool have_disks_whole_tier = false;
};

// The next change of a tier.
struct TierStep {
  enum class Kind {
    kNothing,
    // The leader uploads records after the end of the tier.
    kUpload,
    // The leader applies `retention`.
    kExpire,
    // The leader replaces the tier by its whole log, as a backup.
    kReplaceBackup,
    // The leader replaces a backup by an empty tier, because the topic needs none any more.
    kDropBackup,
    // The leader turns the tier into a backup, which the next step drops.
    kLeave,
  };

  Kind kind = Kind::kNothing;
  tier::Retention retention = {};
  // Why kExpire deletes records.
  DeletionReason reason = DeletionReason::kRetention;
};

// Returns the offset below which the records are uploaded. Returns 0 if the tier must first become
// a backup, or stop being one.
Offset UploadedFor(const PartitionTier& tier);

// Returns what the settings of a topic let expire in its tier.
tier::Retention RetentionOf(const TopicConfig& config, const LogFacts& log, WallTime now);

// Decides the next change. `limits` comes from RetentionOf(), or is empty if the settings must not
// be applied. Its `log_start` comes from TierExit. If both an upload and retention are due,
// `prefers_upload` chooses, so that one that keeps failing does not block the other.
TierStep NextTierStep(const PartitionTier& tier, const LogFacts& log, const tier::Retention& limits,
                      bool is_upload_due, bool prefers_upload);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_TIER_PLAN_H_
