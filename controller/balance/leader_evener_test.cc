#include "controller/balance/leader_evener.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

class LeaderEvenerTest : public ::testing::Test, protected TestCluster {};

TEST_F(LeaderEvenerTest, CopiesNothing) {
  for (int id = 1; id <= 3; ++id) AddBroker(id);
  AddPartitions(9, {1, 2, 3});
  ASSERT_TRUE(Settle());
  EXPECT_EQ(Leaders(), (std::map<int, uint64_t>{{1, 3}, {2, 3}, {3, 3}}));
  EXPECT_EQ(copied, 0u);
}

TEST_F(LeaderEvenerTest, DoesNotUndoTheMovesOfSmallButBusyReplicas) {
  for (int id = 1; id <= 2; ++id) AddBroker(id);
  AddPartitions(1, {1}, kGiB, 40 << 20);
  AddPartitions(4, {2}, 1'000, 10 << 20);
  EXPECT_TRUE(Settle());
}

TEST_F(LeaderEvenerTest, PassesLeadershipThroughABrokerInBetween) {
  for (int id = 1; id <= 3; ++id) AddBroker(id);
  AddPartitions(2, {1, 2}, 0);
  AddPartitions(1, {2, 3}, 0);
  ClusterModel model(metadata, Loads(), absences, config);
  size_t budget = 10;
  LeaderEvener(model).Run(budget);
  for (const ClusterModel::Node& node : model.nodes()) EXPECT_EQ(node.leaders, 1);
}

}  // namespace

}  // namespace conclave::controller
