#include "broker/partition/disk/shard_barrier.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(ShardBarrierTest, TheSlowestShardDecides) {
  ShardBarrier barrier(2);
  int calls = 0;
  barrier.Watch([&] { ++calls; });
  barrier.Reach(0, 3);
  EXPECT_FALSE(barrier.HaveAllReached(1));
  barrier.Reach(1, 2);
  barrier.Reach(1, 1);
  EXPECT_TRUE(barrier.HaveAllReached(2));
  EXPECT_FALSE(barrier.HaveAllReached(3));
  EXPECT_EQ(calls, 1);
}

}  // namespace

}  // namespace conclave::broker
