#include "tools/cli/restart/restart_checks.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(RestartChecksTest, ABrokerNeedsANewEpochAndMustBeActive) {
  v1::DescribeClusterResponse cluster;
  v1::BrokerDescription& broker = *cluster.add_brokers();
  broker.set_broker_id(1);
  broker.set_broker_epoch(10);
  broker.set_state(v1::BROKER_LIFECYCLE_ACTIVE);
  EXPECT_EQ(WhyBrokerIsNotBack(cluster, 1, 9), "");
  EXPECT_NE(WhyBrokerIsNotBack(cluster, 1, 10), "");
  EXPECT_NE(WhyBrokerIsNotBack(cluster, 2, 9), "");
  broker.set_state(v1::BROKER_LIFECYCLE_FENCED);
  EXPECT_NE(WhyBrokerIsNotBack(cluster, 1, 9), "");
}

TEST(RestartChecksTest, TheControllerMustReachTheBroker) {
  v1::GetHealthResponse health;
  v1::HealthFinding& finding = *health.add_findings();
  finding.set_problem(v1::HEALTH_PROBLEM_BROKER_UNREACHABLE);
  finding.set_broker_id(1);
  finding.set_what("broker 1 cannot be reached");
  finding.set_cause("refused");
  finding.set_next_step("Check it");
  EXPECT_EQ(WhyBrokerIsNotReachable(health, 1), "broker 1 cannot be reached (refused). Check it");
  EXPECT_EQ(WhyBrokerIsNotReachable(health, 2), "");
}

TEST(RestartChecksTest, ABrokerMustBeInEachIsrUnlessItsReplicaMoves) {
  v1::DescribeTopicsResponse topics;
  topics.add_topics()->set_name("t");
  v1::PartitionDescription& partition = *topics.mutable_topics(0)->add_partitions();
  for (const int id : {1, 2, 3}) partition.add_replicas()->set_broker_id(id);
  partition.add_isr(1);
  partition.add_adding(3);
  EXPECT_EQ(WhyBrokerIsNotInSync(topics, 2), "it is not in sync for t 0");
  for (const int id : {1, 3, 4}) EXPECT_EQ(WhyBrokerIsNotInSync(topics, id), "");
}

TEST(RestartChecksTest, AnAnswerOfTheOldControllerProcessDoesNotCount) {
  v1::DescribeQuorumResponse quorum;
  v1::QuorumMember& voter = *quorum.add_voters();
  voter.set_node_id(2);
  voter.set_state(v1::QUORUM_MEMBER_STATE_IN_SYNC);
  voter.set_last_contact_ms(500);
  EXPECT_NE(WhyControllerIsNotInSync(quorum, 2, Duration::Milliseconds(100)), "");
  EXPECT_EQ(WhyControllerIsNotInSync(quorum, 2, Duration::Seconds(1)), "");
  voter.set_state(v1::QUORUM_MEMBER_STATE_CATCHING_UP);
  EXPECT_NE(WhyControllerIsNotInSync(quorum, 2, Duration::Seconds(1)), "");
}

}  // namespace
}  // namespace conclave::tools
