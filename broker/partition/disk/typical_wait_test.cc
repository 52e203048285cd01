#include "broker/partition/disk/typical_wait.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(TypicalWaitTest, NoWaitDiffersFromAWaitOfZero) {
  TypicalWait wait;
  EXPECT_EQ(wait.Get(), std::nullopt);
  wait.Add(Duration());
  EXPECT_EQ(wait.Get(), Duration());
}

TEST(TypicalWaitTest, AWaitCountsWithItsShareOfTheTime) {
  for (const auto& [longest, expected] : {std::pair(100, 19), std::pair(900, 811)}) {
    TypicalWait wait;
    wait.Add(Duration::Milliseconds(longest));
    for (int total = longest; total < 1000; total += 10) wait.Add(Duration::Milliseconds(10));
    EXPECT_EQ(wait.Get(), Duration::Milliseconds(expected));
  }
}

}  // namespace
}  // namespace conclave::broker
