#include "tools/cli/balance/decommission_text.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(DecommissionTextTest, WarnsOnlyAboutTheLastBrokerOfARack) {
  v1::DescribeClusterResponse cluster;
  for (const char* rack : {"a", "a", ""}) {
    v1::BrokerDescription& broker = *cluster.add_brokers();
    broker.set_broker_id(cluster.brokers_size());
    broker.set_rack(rack);
  }
  for (const int broker : {1, 3, 9}) EXPECT_EQ(LastOfRackWarning(cluster, broker), "");
  cluster.mutable_brokers(1)->set_is_decommissioned(true);
  EXPECT_TRUE(LastOfRackWarning(cluster, 1).starts_with("broker 1 is the last broker of rack a."));
}

TEST(DecommissionTextTest, WarnsOfRecordsThatNoReplicaHas) {
  v1::GetHealthResponse health;
  v1::HealthFinding& finding = *health.add_findings();
  finding.set_broker_id(3);
  finding.set_what("broker 3 has a problem");
  EXPECT_EQ(UnmovedRecordsWarning(health, 3), "");
  for (const auto problem : {v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE, v1::HEALTH_PROBLEM_STRAY_LOGS}) {
    finding.set_problem(problem);
    EXPECT_TRUE(UnmovedRecordsWarning(health, 3).starts_with("broker 3 has a problem. "));
    EXPECT_EQ(UnmovedRecordsWarning(health, 2), "");
  }
}

TEST(DecommissionTextTest, NamesTheCommandThatCancels) {
  v1::GetBalanceResponse status;
  v1::DecommissionProgress& goal = *status.add_decommissions();
  goal.set_broker_id(3);
  EXPECT_TRUE(
      WhyNotCancelled(status, 3, "/b").ends_with("'conclave broker decommission 3 --cancel'"));
  goal.set_directory("/b");
  EXPECT_TRUE(WhyNotCancelled(status, 3, "").ends_with("decommission 3 --directory /b --cancel'"));
  EXPECT_EQ(WhyNotCancelled(status, 3, "/a"), "");
  EXPECT_EQ(WhyNotCancelled(status, 2, ""), "");
}

TEST(DecommissionTextTest, ADirectoryIsEmptiedWhenNoReplicaIsLeft) {
  v1::GetBalanceResponse status;
  v1::DecommissionProgress& goal = *status.add_decommissions();
  goal.set_broker_id(3);
  goal.set_directory("/b");
  EXPECT_EQ(DecommissionState(status, 3, "/a"), "");
  EXPECT_EQ(DecommissionState(status, 3, "/b"), "emptied");
  goal.set_remaining_replicas(1);
  EXPECT_EQ(DecommissionState(status, 3, "/b"), "emptying");
}

}  // namespace
}  // namespace conclave::tools
