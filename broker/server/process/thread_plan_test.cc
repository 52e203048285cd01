#include "broker/server/process/thread_plan.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(ThreadPlanTest, FollowsTheCpusAndTheDirectories) {
  BrokerConfig config;
  EXPECT_EQ(ThreadPlan::For(config, 1, 2).shards, std::vector({1}));
  EXPECT_EQ(ThreadPlan::For(config, 3, 2).shards, std::vector({1, 1, 1}));
  EXPECT_EQ(ThreadPlan::For(config, 1, 32).shards, std::vector({24}));
  EXPECT_EQ(ThreadPlan::For(config, 1, 32).network, 12);
  config.threads = 8;
  EXPECT_EQ(ThreadPlan::For(config, 3, 2).shards, std::vector({3, 3, 2}));
}

}  // namespace

}  // namespace conclave::broker
