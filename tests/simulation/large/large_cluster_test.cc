#include "tests/simulation/large/large_cluster.h"

#include <glog/logging.h>
#include <gtest/gtest.h>

namespace conclave::large_sim {
namespace {

TEST(LargeClusterTest, SurvivesTheLossOfARackAndARollingRestart) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  LargeCluster cluster({.brokers = 15, .topics = 10, .partitions_per_topic = 30});
  cluster.CreateTopics();
  cluster.Write();
  cluster.LoseRack();
  cluster.RestoreRack();
  cluster.RestartBrokers(15);
  cluster.Write();
  EXPECT_EQ(cluster.violation(), "");
}

}  // namespace
}  // namespace conclave::large_sim
