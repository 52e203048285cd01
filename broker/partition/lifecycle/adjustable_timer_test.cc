#include "broker/partition/lifecycle/adjustable_timer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

TEST(AdjustableTimerTest, ANewDelayCountsFromTheStart) {
  PartitionWorld world;
  int runs = 0;
  AdjustableTimer timer(Duration::Seconds(100), world.executor, [&runs] { ++runs; });
  timer.Start();
  world.RunFor(Duration::Seconds(8));
  timer.SetDelay(Duration::Seconds(10));
  world.RunFor(Duration::Seconds(1));
  EXPECT_EQ(runs, 0);
  world.RunFor(Duration::Seconds(2));
  EXPECT_EQ(runs, 1);
  timer.SetDelay(Duration::Seconds(1));
  world.RunFor(Duration::Seconds(200));
  EXPECT_EQ(runs, 1);
}

}  // namespace
}  // namespace conclave::broker
