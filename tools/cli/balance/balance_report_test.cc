#include "tools/cli/balance/balance_report.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace conclave::tools {
namespace {

class BalanceReportTest : public testing::Test {
 protected:
  BalanceReportTest() : goal_(*status_.add_goals()) {
    goal_.set_reason(v1::MOVE_REASON_LOAD);
    goal_.set_is_met(true);
  }

  void AddBroker(int id, uint64_t bytes, const std::string& state = "active") {
    v1::BrokerLoad& broker = *status_.add_brokers();
    broker.set_broker_id(id);
    broker.set_state(state);
    broker.set_bytes(bytes);
  }

  // Adds `count` running moves and as many planned ones.
  void AddMoves(int count) {
    for (int i = 0; i < std::min(count, 1000); ++i) {
      v1::MoveDescription& move = *status_.add_running();
      move.set_topic("t");
      move.set_partition(i);
      move.set_reason(v1::MOVE_REASON_LOAD);
      move.add_from(1);
      move.add_to(2);
      move.set_total_bytes(2048);
      *status_.add_planned() = move;
      move.set_copied_bytes(512);
    }
    goal_.set_is_met(false);
    goal_.set_running(count);
    goal_.set_planned(count);
  }

  std::string Status(bool all = false) const { return BalanceReport(status_, all).StatusText(); }
  std::string Plan() const { return BalanceReport(status_, false).PlanText(); }

  v1::GetBalanceResponse status_;
  v1::BalanceGoal& goal_;
};

bool Has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

TEST_F(BalanceReportTest, ShowsABalancedCluster) {
  AddBroker(1, 2048);
  status_.set_bytes_per_second(1 << 20);
  EXPECT_EQ(Status(), R"(The cluster is balanced.
The balancer's moves are limited to 1.0 MiB/s for each broker.

GOAL  STATE  WANTED
load  met    bytes and traffic should be even

BROKER  RACK  STATE   REPLICAS  LEADERS  SIZE     TRAFFIC  FULLEST DISK
1       -     active  0         0        2.0 KiB  0 B/s    -
)");
  EXPECT_EQ(Plan(), "The balancer plans no moves.\n");
}

TEST_F(BalanceReportTest, ShowsProgressAndBothKindsOfPause) {
  AddMoves(1);
  status_.mutable_running(0)->set_remaining_seconds(7);
  status_.set_is_paused_by_operator(true);
  status_.set_pause("2 of 3 brokers are down");
  EXPECT_PRED2(Has, Status(), "t-0        load    1 -> 2  25 % of 2.0 KiB  7 s\n");
  for (const std::string& text : {Status(), Plan()}) {
    EXPECT_PRED2(Has, text, "conclave balance resume");
    EXPECT_PRED2(Has, text, "starts no moves now: 2 of 3 brokers are down.");
  }
}

TEST_F(BalanceReportTest, StaysShortInALargeClusterAndKeepsWhatMatters) {
  AddMoves(1500);
  status_.mutable_running(700)->set_waiting_for("broker 100 is down");
  for (int id = 1; id <= 200; ++id) {
    AddBroker(id, static_cast<uint64_t>(id), id == 100 ? "down" : "active");
  }
  EXPECT_LT(std::ranges::count(Status(), '\n'), 40);
  for (const char* part : {"\n1  ", "\n100  ", "\n200  ", "184 more brokers", "t-700",
                           "1490 more running moves (see --all)"}) {
    EXPECT_PRED2(Has, Status(), part);
  }
  EXPECT_PRED2(Has, Status(/*all=*/true), "... and 500 more running moves\n");
  EXPECT_LT(std::ranges::count(Plan(), '\n'), 30);
  EXPECT_PRED2(Has, Plan(), "plans 1500 moves: 1500 for load.");
}

TEST_F(BalanceReportTest, DoesNotCallABlockedClusterBalanced) {
  goal_.set_is_met(false);
  status_.add_blocked()->set_next_step("Add a disk");
  EXPECT_FALSE(Has(Status(), "is balanced"));
  EXPECT_PRED2(Has, Status(), "Add a disk");
  EXPECT_PRED2(Has, Plan(), "Add a disk");
}

TEST_F(BalanceReportTest, ARepairWaitsWhileABrokerWithReplicasIsDown) {
  goal_.set_reason(v1::MOVE_REASON_REPAIR);
  AddBroker(1, 0, "down");
  AddBroker(2, 0, "decommissioned");
  EXPECT_PRED2(Has, Status(), "repair  met");
  status_.mutable_brokers(0)->set_replicas(1);
  EXPECT_PRED2(Has, Status(), "repair  waiting");
  EXPECT_PRED2(Has, Status(), "down      1         0        0 B   -  ");
  EXPECT_PRED2(Has, Status(), "emptying");
}

TEST_F(BalanceReportTest, HidesTheCountdownDuringThePauseOfAnOperator) {
  status_.set_pause("broker 1 has just stopped; the balancer continues in 9 s");
  EXPECT_PRED2(Has, Status(), "continues in 9 s");
  status_.set_is_paused_by_operator(true);
  EXPECT_PRED2(Has, Status(), "broker 1 has just stopped.\n");
}

TEST_F(BalanceReportTest, PointsToAnElectionIfTheCurrentLeadersAreUneven) {
  goal_.set_reason(v1::MOVE_REASON_LEADERS);
  for (int id = 1; id <= 2; ++id) {
    AddBroker(id, 0);
    status_.mutable_brokers(id - 1)->set_replicas(9);
    status_.mutable_brokers(id - 1)->set_leaders(3 + id);
  }
  EXPECT_FALSE(Has(Status(), "elect-leader"));
  status_.mutable_brokers(0)->set_leaders(0);
  EXPECT_PRED2(Has, Status(), "elect-leader --all --preferred");
}

}  // namespace
}  // namespace conclave::tools
