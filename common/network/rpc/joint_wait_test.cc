#include "common/network/rpc/joint_wait.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(JointWaitTest, EveryPartLearnsOfTheEndOnce) {
  JointWait wait;
  int ends = 0;
  wait.Watch([&] { ++ends; });
  EXPECT_EQ(wait.AddBytes(5), 5u);
  EXPECT_EQ(wait.AddBytes(-2), 3u);
  wait.End();
  wait.End();
  wait.Watch([&] { ++ends; });
  EXPECT_EQ(ends, 2);
  wait.Reset();
  wait.Watch([&] { ++ends; });
  EXPECT_EQ(ends, 2);
  EXPECT_EQ(wait.AddBytes(0), 0u);
}

}  // namespace

}  // namespace conclave
