// The cluster must recover by itself from nodes that work only in part, and after unclean
// elections.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/share_methods.h"
#include "conclave/internal/share_peer.pb.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

using testing::HasSubstr;

class RecoveryScenario : public Scenario {
 protected:
  void SetUp() override {
    ASSERT_EQ(
        cluster_.CreateTopic("t", 1, 3, {{"min.insync.replicas", "1"}, {"segment.bytes", "1024"}}),
        "");
    Write(5);
    leader_ = cluster_.LeaderOf("t", 0);
    active_ = plane().Active();
  }
  void Write(int records) {
    for (int i = 0; i < records; ++i)
      SendAndWait(cluster_.LeaderOf("t", 0), "v" + std::to_string(errors_.size()));
    ASSERT_EQ(errors_.back(), v1::NONE);
  }
  void DeleteBefore(int64_t offset) {
    bool is_done = false;
    cluster_.DeleteRecords("t", 0, Offset(offset), [&](const absl::Status& status, const auto&) {
      EXPECT_TRUE(status.ok()) << status;
      is_done = true;
    });
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return is_done; }));
  }
  bool AwaitOtherLeader(Duration limit) {
    return cluster_.RunUntil(limit, [this] {
      const int leader = cluster_.LeaderOf("t", 0);
      return leader >= 0 && leader != leader_;
    });
  }
  // Lets only the leader get the records from offset 5 to 55.
  void WriteAlone() {
    for (const int broker : Others(leader_)) plane().Kill(broker);
    Write(50);
    cluster_.RunFor(Duration::Seconds(10));
  }
  void ElectAnotherUncleanly() {
    plane().Kill(leader_);
    for (const int broker : Others(leader_)) plane().Start(broker);
    cluster_.RunFor(Duration::Seconds(15));
    cluster_.invariants().ReplaceHistory(cluster_.IdOf("t", 0), Offset(5),
                                         cluster_.StateOf("t", 0)->leader_epoch + 1);
    ASSERT_EQ(cluster_.ElectUncleanly("t", 0), "");
    ASSERT_TRUE(AwaitOtherLeader(kTimeout));
    cluster_.RunFor(Duration::Seconds(1));
  }
  void ExpectFormerLeaderToJoinAfterDeletion(int log_start = 25) {
    ElectAnotherUncleanly();
    Write(log_start + 5);
    DeleteBefore(log_start);
    acknowledged_.clear();
    plane().Start(leader_);
    ExpectWholeAndNothingLost();
    cluster_.RunFor(Duration::Seconds(10));
    const auto findings = Findings(v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE);
    ASSERT_EQ(findings.size(), 1u);
    EXPECT_THAT(findings[0].cause(), HasSubstr(" to 54 in "));
  }

  int leader_ = -1;
  int active_ = -1;
};

TEST_P(RecoveryScenario, AControllerThatNoBrokerReachesHandsOverBeforeItFencesThem) {
  const LeaderEpoch epoch = cluster_.StateOf("t", 0)->leader_epoch;
  cluster_.CutOff(active_, kFirstBroker, plane().nodes());
  cluster_.RunFor(kTimeout);
  ASSERT_NE(plane().Active(), active_);
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader_epoch, epoch);
  ExpectWholeAndNothingLost();
}

TEST_P(RecoveryScenario, HealthNamesAConnectionThatOnlyAFailoverWouldNeed) {
  const int standby = (active_ + 1) % kFirstBroker;
  plane().Kill(Others(leader_).front());
  EXPECT_TRUE(Findings(v1::HEALTH_PROBLEM_CONNECTION_FAILS).empty());
  cluster_.CutOff(leader_, standby, standby + 1);
  const auto findings = Findings(v1::HEALTH_PROBLEM_CONNECTION_FAILS);
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_EQ(findings[0].what(),
            NodeLabel(BrokerId(leader_)) + " cannot reach " + NodeLabel(NodeId(standby)));
  plane().wire().HealAll();
  EXPECT_TRUE(Findings(v1::HEALTH_PROBLEM_CONNECTION_FAILS).empty());
}

TEST_P(RecoveryScenario, ANodeIsNotSafeToStopIfTheOthersCannotReachEachOther) {
  v1::CheckStopRequest broker, controller;
  broker.set_broker_id(leader_);
  controller.set_controller_id(
      Ask(active_, admin_methods::kDescribeQuorum, v1::DescribeQuorumRequest())
          .value()
          .leader_id());
  const auto obstacles = [this](const v1::CheckStopRequest& request) {
    return Ask(active_, admin_methods::kCheckStop, request).value().obstacles_size();
  };
  const int follower = Others(leader_).back();
  cluster_.CutOff(Others(leader_).front(), follower, follower + 1);
  EXPECT_EQ(obstacles(broker), 2);
  EXPECT_EQ(obstacles(controller), 0);
  const int standby = (active_ + 1) % kFirstBroker;
  cluster_.CutOff((active_ + 2) % kFirstBroker, standby, standby + 1);
  EXPECT_EQ(obstacles(controller), 2);
}

TEST_P(RecoveryScenario, BrokersRegisterAlthoughTheyCannotReachTheActiveController) {
  for (const int broker : Others(-1)) plane().Kill(broker);
  cluster_.CutOff(active_, kFirstBroker, plane().nodes());
  cluster_.RunFor(kTimeout);
  EXPECT_EQ(plane().Active(), active_) << "dead brokers are no reason for an election";
  for (const int broker : Others(-1)) plane().Start(broker);
  ExpectWholeAndNothingLost();
}

TEST_P(RecoveryScenario, ControllersThatEachMissABrokerDoNotTakeTurns) {
  for (int node = 0; node < kFirstBroker; ++node)
    cluster_.CutOff(kFirstBroker + node, node, node + 1);
  cluster_.RunFor(Duration::Seconds(60));
  const uint64_t activations = plane().activations();
  cluster_.RunFor(Duration::Seconds(120));
  EXPECT_EQ(plane().activations(), activations);
  Write(1);
}

TEST_P(RecoveryScenario, ControllersWithSlowDisksReplaceADeadMachine) {
  for (int node = 0; node < kFirstBroker; ++node)
    plane().DisksOf(node)[0].slowness = Duration::Milliseconds(600) * GetParam();
  for (const int node : {active_, leader_}) plane().Kill(node);
  ASSERT_TRUE(AwaitOtherLeader(Duration::Seconds(120)));
  for (const int node : {active_, leader_}) plane().Start(node);
  ExpectWholeAndNothingLost();
}

TEST_P(RecoveryScenario, AControllerWithoutALeaderReportsWhatItSees) {
  const int hanging = (active_ + 1) % kFirstBroker;
  plane().HangDisk(hanging, Duration::Seconds(60));
  plane().Kill(active_);
  cluster_.RunFor(Duration::Seconds(20));
  const std::string report =
      Ask(hanging, admin_methods::kDescribeQuorum, v1::DescribeQuorumRequest())
          .value()
          .election_report();
  EXPECT_THAT(report, HasSubstr("does not hear from controller " +
                                ToString(plane()
                                             .RaftOf(hanging)
                                             .log()
                                             .voters()
                                             .members()[static_cast<size_t>(active_)]
                                             .key.node)));
  EXPECT_THAT(report, HasSubstr("a write to its disk has been running"));
}

TEST_P(RecoveryScenario, ABrokerReportsWhyItHasNoSession) {
  const auto problem = [this] {
    return Ask(leader_, admin_methods::kDescribeBroker, v1::DescribeBrokerRequest())
        .value()
        .session_problem();
  };
  cluster_.CutOff(leader_, 0, kFirstBroker);
  cluster_.RunFor(kTimeout);
  EXPECT_THAT(problem(), HasSubstr("no session with the controller at"));
  plane().wire().HealAll();
  ExpectWholeAndNothingLost();
  EXPECT_EQ(problem(), "");
}

TEST_P(RecoveryScenario, AFormerLeaderJoinsAfterAnUncleanLeaderHasDeletedTheCommonRecords) {
  WriteAlone();
  ExpectFormerLeaderToJoinAfterDeletion();
}

TEST_P(RecoveryScenario, AFormerLeaderJoinsIfItsLogStartsAfterTheEndOfTheUncleanLeader) {
  WriteAlone();
  DeleteBefore(50);
  ExpectFormerLeaderToJoinAfterDeletion();
}

TEST_P(RecoveryScenario, AFormerLeaderSetsRecordsAsideThatTheNewLogStartHasPassed) {
  WriteAlone();
  ExpectFormerLeaderToJoinAfterDeletion(/*log_start=*/100);
}

TEST_P(RecoveryScenario, AFormerLeaderKeepsItsLogIfAMoveHasDroppedItUncompared) {
  WriteAlone();
  ElectAnotherUncleanly();
  v1::ReassignPartitionsRequest move;
  move.set_topic("t");
  for (const int broker : Others(leader_)) move.add_brokers(broker);
  ASSERT_EQ(cluster_.Reassign(move), "");
  cluster_.RunFor(Duration::Seconds(5));
  // A clean election removes the note of the unclean one.
  const int unclean = cluster_.LeaderOf("t", 0);
  plane().Kill(unclean);
  cluster_.RunFor(Duration::Seconds(10));
  ASSERT_EQ(cluster_.StateOf("t", 0)->note, "");
  for (const int broker : {unclean, leader_}) plane().Start(broker);
  cluster_.RunFor(Duration::Seconds(90));
  EXPECT_EQ(plane().DiskOf(leader_).List("data/stray").value().size(), 1u);
}

class ShareResetScenario : public RecoveryScenario {};

// Kafka's protocol has no leader epoch for a reset.
TEST_P(ShareResetScenario, StoresTheCurrentLeaderEpoch) {
  v1::FindCoordinatorRequest find;
  find.set_group("g");
  // The first request creates the topic for offsets.
  Ask(leader_, group_methods::kFindCoordinator, find).IgnoreError();
  cluster_.RunFor(Duration::Seconds(10));
  const int coordinator = Ask(leader_, group_methods::kFindCoordinator, find).value().broker_id();
  v1::ResetShareOffsetsRequest reset;
  reset.set_group("g");
  reset.add_offsets()->set_topic("t");
  reset.mutable_offsets(0)->set_offset(5);
  ASSERT_TRUE(Ask(coordinator, share_methods::kResetShareOffsets, reset).ok());
  v1::ClaimShareProgressRequest claim;
  claim.set_cluster_id(plane().cluster_id().ToBytes());
  claim.set_group("g");
  claim.set_topic_id(cluster_.IdOf("t", 0).topic.ToBytes());
  const v1::SharePosition end =
      Ask(coordinator, peer_methods::kClaimShareProgress, claim).value().progress().end();
  EXPECT_EQ(end.offset(), 5);
  EXPECT_EQ(end.leader_epoch(), cluster_.StateOf("t", 0)->leader_epoch.value());
}

INSTANTIATE_TEST_SUITE_P(Seeds, RecoveryScenario, testing::Range(1, 6));
// Odd seeds have a secured cluster, in which only brokers may claim progress.
INSTANTIATE_TEST_SUITE_P(Seeds, ShareResetScenario, testing::Values(2, 4));

}  // namespace
}  // namespace conclave::cluster_sim
