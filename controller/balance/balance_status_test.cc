#include "controller/balance/balance_status.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

using ::testing::HasSubstr;

class BalanceStatusTest : public ::testing::Test, protected TestCluster {
 protected:
  BalanceStatusTest() {
    for (int id = 1; id <= 2; ++id) AddBroker(id);
    AddPartitions(2, {1, 2});
    Stop(2, /*is_gone=*/true);
  }
  v1::GetBalanceResponse Status() {
    return DescribeBalance(Plan(), metadata, Loads(), absences, config);
  }
};

TEST_F(BalanceStatusTest, ARepairThatCannotHappenIsAFinding) {
  const v1::GetBalanceResponse status = Status();
  EXPECT_EQ(status.brokers(1).state(), "gone");
  EXPECT_EQ(status.goals(0).blocked(), 2);
  const v1::HealthFinding finding = FindBalanceProblems(status).at(0);
  EXPECT_THAT(finding.what(), HasSubstr("cannot be replaced, such as t-0, t-1"));
  EXPECT_THAT(finding.next_step(), HasSubstr("Start another broker"));
}

TEST_F(BalanceStatusTest, ListsPlannedMovesAndWarnsIfAPausePreventsRepairs) {
  AddBroker(3);
  EXPECT_EQ(Status().remaining_bytes(), 2 * kGiB);
  EXPECT_THAT(Status().planned(0).from(), testing::ElementsAre(1, 2));
  EXPECT_TRUE(FindBalanceProblems(Status()).empty());
  metadata.balance.Edit().is_paused = true;
  EXPECT_THAT(FindBalanceProblems(Status()).at(0).next_step(), HasSubstr("balance resume"));
}

TEST_F(BalanceStatusTest, SaysWhenABrokerThatIsDownIsReplaced) {
  absences.gone.clear();
  const v1::BlockedMoves blocked = Status().blocked(0);
  EXPECT_THAT(blocked.cause(), HasSubstr("down for 30 minutes"));
  EXPECT_THAT(blocked.next_step(), HasSubstr("'conclave broker decommission 2'"));
}

}  // namespace

}  // namespace conclave::controller
