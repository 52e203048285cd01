#include "broker/partition/replication/reassignment_throttle.h"

#include <gtest/gtest.h>

namespace conclave::broker {

namespace {

class ReassignmentThrottleTest : public ::testing::Test {
 protected:
  // Sends batches of 1,000 bytes for ten seconds, at a limit of 10,000 bytes per second.
  size_t CopyWhileProducersAppend(uint64_t bytes_per_tick) {
    size_t sent = 0;
    for (uint64_t tick = 0; tick <= 200; ++tick, now_ = now_ + ReassignmentThrottle::kInterval) {
      for (; throttle_.Allowance(id_, 10'000, tick * bytes_per_tick, now_) > 0; sent += 1'000)
        throttle_.Sent(id_, 1'000);
    }
    return sent;
  }

  const PartitionId id_{};
  MonotonicTime now_;
  ReassignmentThrottle throttle_;
};

TEST_F(ReassignmentThrottleTest, KeepsTheRate) {
  EXPECT_NEAR(CopyWhileProducersAppend(0), 100'000, 1'000);
  EXPECT_EQ(throttle_.TakeWaiting(), std::set{id_});
}

TEST_F(ReassignmentThrottleTest, NewRecordsComeOnTop) {
  EXPECT_NEAR(CopyWhileProducersAppend(5'000), 1'100'000, 1'000);
}

TEST_F(ReassignmentThrottleTest, APauseAllowsOnlyASmallBurst) {
  throttle_.Allowance(id_, 10'000, 0, now_);
  EXPECT_EQ(throttle_.Allowance(id_, 10'000, 0, now_ + Duration::Seconds(100)), 2'000u);
}

}  // namespace

}  // namespace conclave::broker
