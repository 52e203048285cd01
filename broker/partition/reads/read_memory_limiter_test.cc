#include "broker/partition/reads/read_memory_limiter.h"

#include <gtest/gtest.h>

#include <deque>

namespace conclave::broker {

namespace {

TEST(ReadMemoryLimiterTest, SharesShrinkWithTheirNumberAndGrowAgain) {
  ReadMemoryLimiter budget;
  const ReadMemoryLimiter::Share first(budget);
  EXPECT_EQ(first.bytes(), ReadMemoryLimiter::kMaxShareBytes);
  std::deque<ReadMemoryLimiter::Share> others;
  while (budget.shares() < 128) others.emplace_back(budget);
  EXPECT_EQ(first.bytes(), ReadMemoryLimiter::kTotalBytes / 128);
  while (budget.shares() < 10'000) others.emplace_back(budget);
  EXPECT_EQ(first.bytes(), ReadMemoryLimiter::kMinShareBytes);
  others.clear();
  EXPECT_EQ(first.bytes(), ReadMemoryLimiter::kMaxShareBytes);
}

}  // namespace

}  // namespace conclave::broker
