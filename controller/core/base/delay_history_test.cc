#include "controller/core/base/delay_history.h"

#include <gtest/gtest.h>

namespace conclave::controller {
namespace {

TEST(DelayHistoryTest, RepeatedStallsCountWithTheirLengthButAnOutageDoesNot) {
  DelayHistory history;
  history.Add(true, Duration::Seconds(600));
  EXPECT_FALSE(history.StaysSlow());
  for (int stall = 0; stall < 3; ++stall) {
    EXPECT_FALSE(history.IsSlow());
    for (int second = 0; second < 2; ++second) history.Add(false, Duration());
    history.Add(true, Duration::Seconds(4));
  }
  EXPECT_TRUE(history.IsSlow());
}

TEST(DelayHistoryTest, RareShortStallsAreNotSlow) {
  DelayHistory history;
  for (int second = 0; second < 60; ++second)
    history.Add(second % 4 == 0, Duration::Milliseconds(300));
  EXPECT_FALSE(history.IsSlow());
}

}  // namespace
}  // namespace conclave::controller
