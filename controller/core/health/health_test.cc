#include "controller/core/health/health.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "conclave/internal/controller.pb.h"
#include "controller/core/core_harness.h"
#include "controller/core/health/quorum_health.h"
#include "controller/core/health/stop_check.h"

namespace conclave::controller {
namespace {

constexpr Duration kSilence = Duration::Seconds(1);

class HealthTest : public CoreHarness, public testing::Test {
 protected:
  HealthTest() {
    for (const int broker : {1, 2, 3}) Start(broker);
    for (const int node : {1, 2, 3}) {
      v1::QuorumMember& voter = *quorum_.add_voters();
      voter.set_node_id(node);
      voter.set_endpoint("host" + std::to_string(node) + ":7300");
      voter.set_last_index(5000);
      voter.set_last_contact_ms(10);
    }
    quorum_.set_commit_index(5000);
  }

  // Assesses the cluster. All active brokers answer, except for the changes in `answers_`.
  v1::GetHealthResponse Health() {
    BrokerAnswers answers = answers_;
    for (const auto& [id, broker] : core.committed().brokers()) {
      v1::DescribeBrokerResponse answer;
      answer.set_broker_id(id.value());
      if (!broker.fenced) answers.emplace(id, std::move(answer));
    }
    return AssessHealth(
        {core.committed(), core.reports(), core.FencedReasons(), quorum_, kSilence, answers});
  }

  // Ends the session of a broker, while the others go on.
  void Lose(int broker) {
    Break(broker);
    Wait(300);
    Tick();
  }

  v1::DescribeQuorumResponse quorum_;
  BrokerAnswers answers_;
};

TEST_F(HealthTest, AClusterInWhichEverythingWorksHasNoFindings) {
  Create("t", {{1, 2, 3}, {2, 3, 1}});
  Create("one", {{1}});
  const auto health = Health();
  EXPECT_EQ(health.findings_size(), 0) << health.ShortDebugString();
  EXPECT_EQ(health.brokers(), 3);
  EXPECT_EQ(health.controllers(), 3);
  EXPECT_EQ(health.topics(), 2);
  EXPECT_EQ(health.partitions(), 3);
}

TEST_F(HealthTest, TheAnswersOfControllersShowWhatRaftDoesNot) {
  quorum_.set_quorum_id("new");
  ControllerAnswers answers;
  const auto answer = [&](int node, const char* quorum, const char* disk_problem) {
    v1::DescribeControllerResponse response;
    response.set_node_id(node);
    response.set_quorum_id(quorum);
    response.set_disk_problem(disk_problem);
    answers.emplace("host" + std::to_string(node) + ":7300", response);
  };
  answer(1, "new", "");
  answer(2, "new", "0 bytes free");
  answers.emplace("host3:7300", MakeError(v1::NETWORK_EXCEPTION, "connection refused"));
  answer(4, "old", "");
  answers.emplace("host5:7300", MakeError(v1::NETWORK_EXCEPTION, "a former voter"));
  const auto findings = FindQuorumProblems(quorum_, kSilence, answers);
  ASSERT_EQ(findings.size(), 3u);
  EXPECT_EQ(findings[0].problem(), v1::HEALTH_PROBLEM_CONTROLLER_DISK);
  EXPECT_EQ(findings[0].controller_id(), 2);
  EXPECT_EQ(findings[1].problem(), v1::HEALTH_PROBLEM_CONTROLLER_DOWN);
  EXPECT_EQ(findings[1].cause(), "connection refused");
  EXPECT_EQ(findings[2].problem(), v1::HEALTH_PROBLEM_OTHER_QUORUM);
  EXPECT_EQ(findings[2].controller_id(), 4);
}

TEST_F(HealthTest, AStoppedBrokerExplainsThePartitionsThatLackIt) {
  Create("t", {{1, 2, 3}, {2, 3, 1}});
  Create("one", {{3}});
  Lose(3);
  const auto health = Health();
  ASSERT_EQ(health.findings_size(), 3) << health.DebugString();
  const v1::HealthFinding& offline = health.findings(0);
  EXPECT_EQ(offline.problem(), v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  ASSERT_EQ(offline.partitions_size(), 1);
  EXPECT_EQ(offline.partitions(0).topic(), "one");
  EXPECT_NE(offline.cause().find("broker 3"), std::string::npos) << offline.cause();
  const v1::HealthFinding& fewer = health.findings(1);
  EXPECT_EQ(fewer.problem(), v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM);
  EXPECT_EQ(fewer.partitions(0).partitions_size(), 2);
  EXPECT_EQ(fewer.cause(), "broker 3 is down");
  const v1::HealthFinding& down = health.findings(2);
  EXPECT_EQ(down.problem(), v1::HEALTH_PROBLEM_BROKER_DOWN);
  EXPECT_EQ(down.broker_id(), 3);
  EXPECT_NE(down.cause(), "");
  EXPECT_TRUE(down.next_step().ends_with("decommission 3'")) << down.next_step();
}

TEST_F(HealthTest, AdvisesToRemoveADeadBrokerWithoutReplicas) {
  Lose(3);
  EXPECT_TRUE(Health().findings(0).next_step().starts_with(
      "It has no replicas, so you can remove it with 'conclave broker decommission 3'"));
}

TEST_F(HealthTest, NamesTheReasonWhyAnActiveBrokerIsNotInSync) {
  const TopicId topic = Create("t", {{1, 2, 3}});
  Lose(3);
  Start(3, 2);
  EXPECT_EQ(Health().findings(0).cause(),
            "broker 3 has not caught up with the leader, and reports no error");
  v1::DescribeBrokerResponse answer;
  answer.set_broker_id(3);
  v1::FollowerFailure& failure = *answer.add_follower_failures();
  failure.set_topic_id(topic.ToBytes());
  failure.set_error("refused");
  answers_.insert_or_assign(BrokerId(3), answer);
  EXPECT_EQ(Health().findings(0).cause(),
            "broker 3 reports that it cannot follow the leader: refused");
  v1::UnreachableLeader& unreachable = *answer.add_unreachable_leaders();
  unreachable.set_broker_id(P(topic).leader.value());
  unreachable.set_error("connection refused");
  answers_.insert_or_assign(BrokerId(3), answer);
  EXPECT_EQ(Health().findings(0).cause(),
            "broker 3 cannot reach the leader, broker 1: connection refused");
}

TEST_F(HealthTest, ReportsBrokersThatCannotBeReachedOrAreFull) {
  answers_.insert_or_assign(BrokerId(1), MakeError(v1::NETWORK_EXCEPTION, "connection refused"));
  v1::DescribeBrokerResponse other;
  other.set_broker_id(9);
  answers_.insert_or_assign(BrokerId(2), other);
  v1::DescribeBrokerResponse full;
  full.set_broker_id(3);
  full.add_directories()->set_id(metadata_testing::DirectoryOf(BrokerId(3)).ToBytes());
  full.mutable_directories(0)->set_state(v1::DIRECTORY_STATE_FULL);
  full.mutable_directories(0)->set_problem("0 bytes are free");
  answers_.insert_or_assign(BrokerId(3), full);
  const auto health = Health();
  ASSERT_EQ(health.findings_size(), 3) << health.DebugString();
  EXPECT_EQ(health.findings(0).problem(), v1::HEALTH_PROBLEM_BROKER_UNREACHABLE);
  EXPECT_EQ(health.findings(0).cause(), "connection refused");
  EXPECT_EQ(health.findings(1).problem(), v1::HEALTH_PROBLEM_BROKER_UNREACHABLE);
  EXPECT_EQ(health.findings(1).cause(), "broker 9 answers there");
  EXPECT_EQ(health.findings(2).problem(), v1::HEALTH_PROBLEM_BROKER_DISK);
  EXPECT_EQ(health.findings(2).cause(), "0 bytes are free");
}

TEST_F(HealthTest, TheAdviceForAFullDiskFitsTheTopicsOnIt) {
  Create("table", {{3}}, {{"cleanup.policy", "compact"}});
  Create("elsewhere", {{1}});
  v1::DescribeBrokerResponse full;
  full.set_broker_id(3);
  full.add_directories()->set_id(metadata_testing::DirectoryOf(BrokerId(3)).ToBytes());
  full.mutable_directories(0)->set_state(v1::DIRECTORY_STATE_FULL);
  full.mutable_directories(0)->set_problem("0 bytes are free");
  answers_.insert_or_assign(BrokerId(3), full);
  const std::string advice = Health().findings(0).next_step();
  EXPECT_EQ(advice.find("retention.ms"), std::string::npos) << advice;
  EXPECT_NE(advice.find("compacts them now"), std::string::npos) << advice;
  Create("events", {{3}});
  EXPECT_NE(Health().findings(0).next_step().find("retention.ms=… --allow-deletion"),
            std::string::npos);
}

TEST_F(HealthTest, ReportsControllersThatAreDownOrBehind) {
  quorum_.mutable_voters(1)->clear_last_contact_ms();
  quorum_.mutable_voters(2)->set_last_index(1);
  const auto findings = FindQuorumProblems(quorum_, kSilence);
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_EQ(findings[0].problem(), v1::HEALTH_PROBLEM_CONTROLLER_DOWN);
  EXPECT_EQ(findings[0].controller_id(), 2);
  EXPECT_NE(findings[0].next_step().find("If one more controller fails"), std::string::npos);
  EXPECT_EQ(findings[1].problem(), v1::HEALTH_PROBLEM_CONTROLLER_BEHIND);
  EXPECT_EQ(findings[1].controller_id(), 3);
}

TEST_F(HealthTest, ABrokerIsSafeToStopWhileEnoughOthersAreInSync) {
  Create("t", {{1, 2, 3}, {2, 3, 1}});
  EXPECT_EQ(FindObstaclesToStop(core.committed(), BrokerId(3), {})->size(), 0u);
  EXPECT_EQ(FindObstaclesToStop(core.committed(), BrokerId(3), {BrokerId(2)})->size(), 1u)
      << "broker 2 does not answer";
  Lose(1);
  const auto obstacles = FindObstaclesToStop(core.committed(), BrokerId(3), {});
  ASSERT_EQ(obstacles->size(), 1u);
  EXPECT_EQ((*obstacles)[0].problem(), v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM);
  EXPECT_EQ((*obstacles)[0].partitions(0).partitions_size(), 2);
  EXPECT_EQ(FindObstaclesToStop(core.committed(), BrokerId(1), {})->size(), 0u)
      << "it is down already";
  EXPECT_EQ(ErrorCodeOf(FindObstaclesToStop(core.committed(), BrokerId(9), {}).status()),
            v1::BROKER_ID_NOT_REGISTERED);
}

TEST_F(HealthTest, WaitingDoesNotHelpAPartitionThatNeedsAllItsReplicas) {
  Create("t", {{1, 2}}, {{"min.insync.replicas", "2"}});
  const auto obstacles = FindObstaclesToStop(core.committed(), BrokerId(1), {});
  ASSERT_EQ(obstacles->size(), 1u);
  EXPECT_TRUE((*obstacles)[0].lasts());
}

TEST_F(HealthTest, ABrokerWithTheOnlyReplicaIsNeeded) {
  Create("one", {{2}});
  const auto obstacles = FindObstaclesToStop(core.committed(), BrokerId(2), {});
  ASSERT_EQ(obstacles->size(), 1u);
  EXPECT_EQ((*obstacles)[0].problem(), v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  EXPECT_EQ((*obstacles)[0].cause(), "broker 2 has their only replica");
}

TEST_F(HealthTest, AControllerIsSafeToStopWhileAMajorityRemains) {
  EXPECT_EQ(FindObstaclesToStop(quorum_, NodeId(1), kSilence)->size(), 0u);
  quorum_.mutable_voters(2)->set_last_contact_ms(4000);
  EXPECT_EQ(FindObstaclesToStop(quorum_, NodeId(1), kSilence)->size(), 1u);
  EXPECT_EQ(FindObstaclesToStop(quorum_, NodeId(3), kSilence)->size(), 0u) << "it is down already";
  EXPECT_EQ(ErrorCodeOf(FindObstaclesToStop(quorum_, NodeId(7), kSilence).status()),
            v1::INVALID_REQUEST);
}

TEST_F(HealthTest, ADeadVoterWithANewDirectoryShouldBeReplaced) {
  quorum_.mutable_voters(2)->set_last_contact_ms(4000);
  quorum_.add_observers()->set_node_id(3);
  EXPECT_NE(FindQuorumProblems(quorum_, kSilence).at(0).next_step().find("replace-voter 3"),
            std::string::npos);
}

TEST_F(HealthTest, PassesOnTheFindingsOfShareGroups) {
  v1::DescribeBrokerResponse answer;
  answer.set_broker_id(2);
  answer.add_share_findings()->set_problem(v1::HEALTH_PROBLEM_DEAD_LETTERS_FAIL);
  answers_[BrokerId(2)] = answer;
  const auto health = Health();
  ASSERT_EQ(health.findings_size(), 1);
  EXPECT_EQ(health.findings(0).problem(), v1::HEALTH_PROBLEM_DEAD_LETTERS_FAIL);
}

TEST_F(HealthTest, WarnsOfTooManyProducers) {
  v1::DescribeBrokerResponse answer;
  answer.set_broker_id(2);
  answer.set_partition_with_too_many_producers("t-0");
  answers_[BrokerId(2)] = answer;
  const auto health = Health();
  ASSERT_EQ(health.findings_size(), 1);
  EXPECT_TRUE(health.findings(0).is_warning());
  EXPECT_TRUE(health.findings(0).cause().ends_with("t-0"));
}

TEST_F(HealthTest, QuotesAFencedBrokerThatIsRunning) {
  Create("one", {{3}});
  Lose(3);
  v1::DescribeBrokerResponse answer;
  answer.set_broker_id(3);
  answer.set_session_problem("no session: timed out");
  const auto health = AssessHealth({core.committed(),
                                    core.reports(),
                                    core.FencedReasons(),
                                    quorum_,
                                    kSilence,
                                    answers_,
                                    {},
                                    {},
                                    {{BrokerId(3), answer}}});
  ASSERT_EQ(health.findings_size(), 2);
  EXPECT_TRUE(health.findings(0).cause().starts_with("broker 3 is in sync and running"));
  EXPECT_TRUE(health.findings(1).what().ends_with("is running, but is not active"));
  EXPECT_TRUE(health.findings(1).cause().ends_with("It reports no session: timed out"));
}

}  // namespace
}  // namespace conclave::controller
