#include "broker/partition/replication/produce_latency_monitor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

namespace conclave::broker {
namespace {

class ProduceLatencyMonitorTest : public testing::Test {
 protected:
  // Passes a second with one request. Returns true if it was delayed.
  bool Period(int64_t microseconds, bool has_copied) {
    delay_.Add(Duration::Microseconds(microseconds));
    now_ = now_ + Duration::Seconds(1);
    return delay_.EndPeriod(has_copied, now_);
  }

  MonotonicTime now_;
  ProduceLatencyMonitor delay_;
};

TEST_F(ProduceLatencyMonitorTest, ComparesWithTheTimesBeforeTheCopy) {
  EXPECT_FALSE(Period(1000, /*has_copied=*/false));
  for (int i = 0; i < 100; ++i) EXPECT_FALSE(Period(1300, /*has_copied=*/true));
  EXPECT_TRUE(Period(1500, /*has_copied=*/true));
  EXPECT_FALSE(delay_.EndPeriod(/*has_copied=*/true, now_)) << "there was no request";
}

TEST_F(ProduceLatencyMonitorTest, FollowsTheTimesWhileNothingIsCopied) {
  Period(1000, /*has_copied=*/false);
  for (int i = 0; i < 50; ++i) EXPECT_FALSE(Period(9000, /*has_copied=*/false));
  EXPECT_FALSE(Period(9000, /*has_copied=*/true));
}

TEST_F(ProduceLatencyMonitorTest, AFewSlowRequestsAreNoDelay) {
  Period(1000, /*has_copied=*/false);
  for (int i = 0; i < 99; ++i) delay_.Add(Duration::Milliseconds(1));
  EXPECT_FALSE(Period(5'000'000, /*has_copied=*/true));
}

TEST_F(ProduceLatencyMonitorTest, ADelayThatLastsHasAnotherCause) {
  Period(1000, /*has_copied=*/false);
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(Period(5000, /*has_copied=*/true));
  EXPECT_FALSE(Period(5000, /*has_copied=*/true));
  EXPECT_TRUE(Period(8000, /*has_copied=*/true));
}

}  // namespace
}  // namespace conclave::broker
