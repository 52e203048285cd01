#include "broker/server/bucket/upload/tier_plan.h"

#include <cstdint>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition_tier.h"
#include "conclave/internal/metadata_records.pb.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

using enum TierStep::Kind;

PartitionTier TierOf(TierMode mode, int64_t start, int64_t end, bool is_backup = false) {
  PartitionTier tier{mode};
  tier.pointer.set_log_start(start);
  tier.pointer.set_end(end);
  tier.pointer.set_is_backup(is_backup);
  return tier;
}

TierStep StepFor(const PartitionTier& tier, const LocalLogState& log, bool is_due = true) {
  return NextTierStep(tier, log, {}, is_due, /*prefers_upload=*/true);
}

TEST(TierPlanTest, AnIdlePartitionCausesNoChange) {
  EXPECT_EQ(StepFor(TierOf(TierMode::kTiered, 0, 0), {}).kind, kNothing);
  EXPECT_EQ(StepFor(TierOf(TierMode::kBackup, 0, 0), {}).kind, kNothing);
  EXPECT_EQ(
      StepFor(TierOf(TierMode::kTiered, 0, 9), {.local_start = Offset(9), .stable = Offset(9)})
          .kind,
      kNothing);
}

TEST(TierPlanTest, UploadsOnlyWhenDueAndEnabled) {
  const LocalLogState log{.stable = Offset(20)};
  EXPECT_EQ(StepFor(TierOf(TierMode::kTiered, 0, 9), log).kind, kUpload);
  EXPECT_EQ(StepFor(TierOf(TierMode::kTiered, 0, 9), log, /*is_due=*/false).kind, kNothing);
  EXPECT_EQ(StepFor(TierOf(TierMode::kNone, 0, 9), log).kind, kNothing);
}

TEST(TierPlanTest, ATierBeginsWhereTheLogDoes) {
  const TierStep step =
      StepFor(TierOf(TierMode::kTiered, 0, 0), {.local_start = Offset(7), .stable = Offset(20)});
  EXPECT_EQ(step.kind, kExpire);
  EXPECT_EQ(step.retention.log_start, Offset(7));
  EXPECT_EQ(
      StepFor(TierOf(TierMode::kTiered, 0, 0), {.stable = Offset(20), .is_log_start_moving = true})
          .kind,
      kNothing);
}

TEST(TierPlanTest, UploadsAndDeletionsTakeTurns) {
  const LocalLogState log{.stable = Offset(20), .requested_start = Offset(5)};
  EXPECT_EQ(NextTierStep(TierOf(TierMode::kTiered, 0, 9), log, {}, true, true).kind, kUpload);
  EXPECT_EQ(NextTierStep(TierOf(TierMode::kTiered, 0, 9), log, {}, true, false).kind, kExpire);
}

TEST(TierPlanTest, ReplacesABackupThatIsTooLargeOrLacksTombstones) {
  PartitionTier tier = TierOf(TierMode::kBackup, 0, 9, true);
  EXPECT_EQ(StepFor(tier, {.stable = Offset(20)}).kind, kUpload);
  EXPECT_EQ(StepFor(tier, {.stable = Offset(20), .tombstones_removed_below = Offset(10)}).kind,
            kReplaceBackup);
  tier.pointer.set_record_bytes(10 << 20);
  EXPECT_EQ(StepFor(tier, {.stable = Offset(20), .size_bytes = 1 << 20}).kind, kReplaceBackup);
  EXPECT_EQ(StepFor(tier, {.stable = Offset(8)}).kind, kNothing);
  tier.mode = TierMode::kTiered;
  EXPECT_EQ(StepFor(tier, {.stable = Offset(20)}).kind, kTierBackup);
  tier.mode = TierMode::kNone;
  EXPECT_EQ(StepFor(tier, {.stable = Offset(20)}).kind, kDropBackup);
}

TEST(TierPlanTest, TheLargestRetentionLetsNothingExpire) {
  const std::string most = std::to_string(INT64_MAX);
  const TopicConfig config =
      ResolveTopicConfig({{"retention.ms", most}, {"retention.bytes", most}}, 3);
  v1::TierPointer pointer;
  pointer.set_end(10);
  pointer.set_record_bytes(200);
  pointer.set_oldest_object_bytes(100);
  EXPECT_FALSE(RetentionOf(config, {}, WallTime::FromUnixMillis(1'800'000'000'000)).IsDue(pointer));
}

TEST(TierPlanTest, RetentionCountsRecordsThatAreOnlyOnTheDisk) {
  TopicConfig config;
  config.retention_bytes = 100;
  EXPECT_EQ(RetentionOf(config, {.local_only_bytes = 30}, WallTime()).kept_bytes, 70u);
  EXPECT_EQ(RetentionOf(config, {.local_only_bytes = 300}, WallTime()).kept_bytes, 0u);
}

}  // namespace
}  // namespace conclave::broker
