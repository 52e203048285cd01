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

TEST(ThreadPlanTest, ShardsShareTheIoThreadsOfTheirDirectory) {
  const auto total = [](const ThreadPlan::IoThreads& io_threads) {
    return io_threads.syncs + io_threads.urgent_readers + io_threads.readers +
           3 * io_threads.file_thread_sets + io_threads.background + io_threads.compressors;
  };
  BrokerConfig config;
  EXPECT_EQ(total(ThreadPlan::IoThreadsFor(config, 1)), 21);
  EXPECT_EQ(total(ThreadPlan::IoThreadsFor(config, 48)), 90);
  config.read_threads = 2;
  EXPECT_EQ(ThreadPlan::IoThreadsFor(config, 1).urgent_readers, 1);
  EXPECT_EQ(ThreadPlan::IoThreadsFor(config, 1).readers, 1);
}

}  // namespace

}  // namespace conclave::broker
