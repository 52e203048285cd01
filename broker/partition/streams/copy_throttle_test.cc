#include "broker/partition/streams/copy_throttle.h"

#include <gtest/gtest.h>

namespace conclave::broker {

namespace {

class CopyThrottleTest : public ::testing::Test {
 protected:
  // Sends batches of 1,000 bytes for ten seconds, at a limit of 10,000 bytes per second.
  size_t CopyWhileProducersAppend(uint64_t bytes_per_tick) {
    size_t sent = 0;
    for (uint64_t tick = 0; tick <= 200; ++tick, now_ = now_ + CopyThrottle::kInterval) {
      for (; throttle_.Allowance(id_, 10'000, tick * bytes_per_tick, now_) > 0; sent += 1'000)
        throttle_.Sent(id_, 1'000);
    }
    return sent;
  }

  const PartitionId id_{};
  MonotonicTime now_;
  CopyThrottle throttle_;
};

TEST_F(CopyThrottleTest, KeepsTheRate) {
  EXPECT_NEAR(CopyWhileProducersAppend(0), 100'000, 1'000);
  EXPECT_EQ(throttle_.TakeWaiting(), std::set{id_});
}

TEST_F(CopyThrottleTest, NewRecordsComeOnTop) {
  EXPECT_NEAR(CopyWhileProducersAppend(5'000), 1'100'000, 1'000);
}

TEST_F(CopyThrottleTest, APauseAllowsOnlyASmallBurst) {
  throttle_.Allowance(id_, 10'000, 0, now_);
  EXPECT_EQ(throttle_.Allowance(id_, 10'000, 0, now_ + Duration::Seconds(100)), 2'000u);
}

}  // namespace

}  // namespace conclave::broker
