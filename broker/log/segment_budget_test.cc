#include "broker/log/changes/segment_budget.h"

#include <gtest/gtest.h>

#include <memory>

#include "broker/log/partition_log.h"
#include "broker/log/testing/fault_file_system.h"
#include "broker/log/testing/log_testing.h"

namespace conclave::log {
namespace {

TEST(SegmentBudgetTest, IsUsedUpByManySegmentsOrFewInodes) {
  SegmentBudget budget(/*shards=*/2);
  const auto is_used_up = [&](size_t segments, bool has_few_inodes) {
    budget.Update(segments, has_few_inodes);
    return budget.IsUsedUp();
  };
  EXPECT_FALSE(is_used_up(9'999, false));
  EXPECT_TRUE(is_used_up(10'000, false));
  EXPECT_TRUE(is_used_up(9'000, false));
  EXPECT_FALSE(is_used_up(8'999, false));
  EXPECT_TRUE(is_used_up(1, true));
}

// A log in which each batch would get its own segment, and a budget that is used up.
class SmallSegmentsTest : public ::testing::Test {
 protected:
  SmallSegmentsTest() : fs_(1) {
    budget_.Update(SegmentBudget::kSegmentsPerDirectory, false);
    PartitionLog::OpenOptions options;
    options.config.segment_bytes = 1024;
    options.config.segment_age = Duration::Milliseconds(1);
    options.config.retention_age = Duration::Seconds(3600);
    options.segment_budget = &budget_;
    log_ = PartitionLog::Open(fs_, log_testing::kDirectory, options).value();
    Append(100, 600);
  }

  WallTime Now() const { return WallTime::FromUnixMillis(now_ms_); }
  void Append(int batches, size_t value_bytes) {
    for (int i = 0; i < batches; ++i) {
      now_ms_ += 10;
      const Buffer batch =
          log_testing::MakeBatch({.value_bytes = value_bytes, .timestamp_ms = now_ms_});
      ASSERT_TRUE(
          log_->AppendAsLeader(batch, log_testing::HeaderOf(batch), LeaderEpoch(1), Now()).ok());
    }
  }

  FaultFileSystem fs_;
  SegmentBudget budget_{1};
  std::unique_ptr<PartitionLog> log_;
  int64_t now_ms_ = log_testing::kNowMs;
};

TEST_F(SmallSegmentsTest, TinySettingsAddNoSegmentsWhileTheBudgetIsUsedUp) {
  EXPECT_EQ(log_->segment_count(), SegmentBudget::kSegmentsOfEachLog);
  budget_.Update(0, false);
  Append(10, 600);
  EXPECT_EQ(log_->segment_count(), SegmentBudget::kSegmentsOfEachLog + 10);
}

TEST_F(SmallSegmentsTest, ALargeSegmentStillEnds) {
  Append(15, 100'000);
  EXPECT_EQ(log_->segment_count(), SegmentBudget::kSegmentsOfEachLog + 1);
}

// Otherwise compaction and uploads would never reach the records of a slow partition.
TEST_F(SmallSegmentsTest, AnOldSegmentStillEnds) {
  now_ms_ += SegmentBudget::kMinSegmentAge.milliseconds() / 2;
  EXPECT_FALSE(log_->RollIfAged(Now()));
  now_ms_ += SegmentBudget::kMinSegmentAge.milliseconds() / 2;
  EXPECT_TRUE(log_->RollIfAged(Now()));
}

}  // namespace
}  // namespace conclave::log
