#include "broker/server/metrics/topic_metrics_limiter.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TopicMetricsLimiter::Values All(double value) { return {value, value, value, value}; }

TEST(TopicMetricsLimiterTest, FewTopicsHaveOnlyTheirOwnSeries) {
  const auto series = TopicMetricsLimiter(1).Update({{"a", All(3)}});
  ASSERT_EQ(series.size(), 1u);
  EXPECT_EQ(series.at("a").sent_bytes, 3);
}

TEST(TopicMetricsLimiterTest, TheCountersOfOtherTopicsDoNotDecreaseWhenATopicLeaves) {
  TopicMetricsLimiter series(1);
  series.Update({{"a", All(1)}, {"b", All(10)}, {"c", All(100)}});
  const auto other = series.Update({{"a", All(1)}, {"b", All(12)}}).at("(other)");
  EXPECT_EQ(other.log_bytes, 12);
  EXPECT_EQ(other.received_bytes, 112);
  EXPECT_EQ(other.received_records, 112);
  EXPECT_EQ(other.sent_bytes, 112);
  EXPECT_EQ(series.Update({{"b", All(20)}}).at("(other)").sent_bytes, 112);
}

TEST(TopicMetricsLimiterTest, OnlyNewTrafficOfADisplacedOrRecreatedTopicCounts) {
  TopicMetricsLimiter series(1);
  series.Update({{"b", All(100)}});
  EXPECT_EQ(series.Update({{"a", All(1)}, {"b", All(105)}}).at("(other)").sent_bytes, 5);
  EXPECT_EQ(series.Update({{"a", All(1)}, {"b", All(2)}}).at("(other)").sent_bytes, 7);
}

TEST(TopicMetricsLimiterTest, AnIdleTopicDoesNotDisplaceABusyOne) {
  TopicMetricsLimiter series(1);
  for (int i = 0; i < 100; ++i) series.Update({{"a", All(1)}, {"b", All(i)}});
  EXPECT_TRUE(series.Update({{"a", All(1)}, {"b", All(99)}}).contains("b"));
}

}  // namespace
}  // namespace conclave::broker
