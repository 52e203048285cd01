#include "tools/cli/restart/restart_order.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

std::vector<RestartNode> ExampleOrder() {
  v1::DescribeQuorumResponse quorum;
  quorum.set_leader_id(1);
  v1::DescribeClusterResponse cluster;
  for (const int id : {1, 2, 3}) {
    quorum.add_voters()->set_node_id(id);
    cluster.add_brokers()->set_broker_id(id);
  }
  quorum.mutable_voters(2)->set_state(v1::QUORUM_MEMBER_STATE_UNREACHABLE);
  for (const int id : {2, 4, 5}) quorum.add_observers()->set_node_id(id);
  quorum.mutable_observers(2)->set_state(v1::QUORUM_MEMBER_STATE_UNREACHABLE);
  cluster.mutable_brokers(1)->set_state(v1::BROKER_LIFECYCLE_FENCED);
  return RestartOrder(quorum, cluster);
}

TEST(RestartOrderTest, NodesThatAreDownComeFirstAndTheActiveControllerLast) {
  EXPECT_THAT(NamesOf(ExampleOrder()),
              ::testing::ElementsAre("controller-3", "controller-2", "controller-4", "controller-1",
                                     "broker-2", "broker-1", "broker-3"));
}

TEST(RestartOrderTest, ASelectionKeepsTheOrder) {
  EXPECT_THAT(NamesOf(SelectNodes(ExampleOrder(), {"brokers", "broker-1", "controller-2"}).value()),
              ::testing::ElementsAre("controller-2", "broker-2", "broker-1", "broker-3"));
  EXPECT_FALSE(SelectNodes(ExampleOrder(), {"broker-1", "broker-9"}).ok());
}

}  // namespace
}  // namespace conclave::tools
