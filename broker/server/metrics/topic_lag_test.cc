#include "broker/server/metrics/topic_lag.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

PartitionId Id(int index) { return {TopicId(), PartitionIndex(index)}; }
WallTime At(int seconds) { return WallTime::FromUnixMillis(seconds * 1000); }

class TopicLagTest : public testing::Test {
 protected:
  TopicLagTest() {
    lag_.Add(Id(0), Offset(8), Offset(0), Offset(10));
    lag_.Add(Id(1), Offset(1), Offset(5), Offset(10));
    lag_.Add(Id(2), Offset(12), Offset(0), Offset(10));
  }

  const TopicLag::Position small_{Id(0), Offset(8)};
  const TopicLag::Position large_{Id(1), Offset(5)};
  TopicLag lag_;
};

TEST_F(TopicLagTest, DeletedRecordsAreCountedSeparately) {
  EXPECT_EQ(lag_.records(), 7);
  EXPECT_EQ(lag_.deleted_records(), 4);
}

TEST_F(TopicLagTest, SecondsAreTheAgeOfTheOldestPositionAndNeverNegative) {
  const TopicLag::Timestamps timestamps{{small_, At(10)}, {large_, At(40)}};
  EXPECT_EQ(lag_.Seconds(timestamps, At(100)), 90);
  EXPECT_EQ(lag_.Seconds(timestamps, At(5)), 0);
  EXPECT_EQ(TopicLag().Seconds({}, At(100)), 0);
}

TEST_F(TopicLagTest, SecondsNeedTheTimestampsOfAllSelectedPositions) {
  const TopicLag::Timestamps timestamps{{large_, At(40)}};
  EXPECT_EQ(lag_.Seconds(timestamps, At(100)), std::nullopt);
  EXPECT_TRUE(lag_.SelectPositions(1) == std::set<TopicLag::Position>{large_});
  EXPECT_EQ(lag_.Seconds(timestamps, At(100)), 60);
}

}  // namespace
}  // namespace conclave::broker
