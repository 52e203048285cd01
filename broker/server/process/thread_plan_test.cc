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

TEST(ThreadPlanTest, ShardsShareTheWorkersOfTheirDirectory) {
  const auto total = [](const ThreadPlan::Workers& workers) {
    return workers.syncs + workers.urgent_readers + workers.readers + 3 * workers.file_worker_sets +
           workers.background + workers.compressors;
  };
  BrokerConfig config;
  EXPECT_EQ(total(ThreadPlan::WorkersFor(config, 1)), 21);
  EXPECT_EQ(total(ThreadPlan::WorkersFor(config, 48)), 90);
  config.read_threads = 2;
  EXPECT_EQ(ThreadPlan::WorkersFor(config, 1).urgent_readers, 1);
  EXPECT_EQ(ThreadPlan::WorkersFor(config, 1).readers, 1);
}

}  // namespace

}  // namespace conclave::broker
