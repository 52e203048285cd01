#include "broker/server/fetch/message_size_tuner.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

// Sends ten full messages over a link, and returns the limit after them.
size_t LimitAtSpeed(MessageSizeTuner& size, size_t bytes_per_ms) {
  for (int i = 0; i < 10; ++i) {
    size.OnSent(size.limit(), MonotonicTime());
    size.OnDrained(MonotonicTime() +
                   Duration::Milliseconds(static_cast<int64_t>(size.limit() / bytes_per_ms)));
  }
  return size.limit();
}

TEST(MessageSizeTunerTest, FollowsTheSpeedOfTheLink) {
  MessageSizeTuner size(4 << 20);
  EXPECT_EQ(LimitAtSpeed(size, 125), 64u << 10);
  EXPECT_EQ(LimitAtSpeed(size, 100'000), 4u << 20);
  EXPECT_EQ(LimitAtSpeed(size, 125), 128u << 10);
}

TEST(MessageSizeTunerTest, SmallMessagesDoNotRaiseTheLimit) {
  MessageSizeTuner size(4 << 20);
  size.OnSent(100, MonotonicTime());
  size.OnDrained(MonotonicTime());
  EXPECT_EQ(size.limit(), 64u << 10);
}

TEST(MessageSizeTunerTest, KeepsTheLimitOfTheRequest) {
  MessageSizeTuner size(5000);
  EXPECT_EQ(LimitAtSpeed(size, 1), 5000u);
  EXPECT_EQ(LimitAtSpeed(size, 100'000), 5000u);
}

}  // namespace
}  // namespace conclave::broker
