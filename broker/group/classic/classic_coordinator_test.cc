#include "broker/group/classic/classic_coordinator.h"

#include <gtest/gtest.h>

#include "broker/group/classic/classic_harness.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/consumer_protocol.h"

namespace conclave::group {
namespace {

using Joined = v1::JoinGroupResponse;

class ClassicGroupTest : public ::testing::Test, public ClassicHarness {
 protected:
  explicit ClassicGroupTest(CoordinatorConfig config = {}) : ClassicHarness(config) {}

  // Forms generation 1 with the leader `a` and the follower `b`.
  void JoinTwo(const std::string& instance_a = "", const std::string& instance_b = "",
               const std::string& metadata = "m") {
    const RequestId first = Join(JoinRequest("", instance_a, metadata));
    const RequestId second = Join(JoinRequest("", instance_b, metadata));
    Wait(Duration::Milliseconds(500));
    a = Get<Joined>(first).member_id();
    b = Get<Joined>(second).member_id();
  }
  void SyncTwo(const std::string& for_a = "A") {
    EXPECT_EQ(AssignmentOf(Sync(a, 1, {{a, for_a}, {b, "B"}})), for_a);
    EXPECT_EQ(AssignmentOf(Sync(b, 1)), "B");
  }
  std::string AssignmentOf(RequestId sync) { return Get<v1::SyncGroupResponse>(sync).assignment(); }
  v1::ErrorCode CommitAs(const std::string& id, int32_t generation) {
    return CommitResult(Commit("g", id, generation, P("t", 0), 7));
  }
  // Lets time pass, while these members of generation 1 send heartbeats.
  void WaitSeconds(int seconds, const std::vector<std::string>& alive) {
    for (int i = 0; i < seconds; ++i) {
      for (const std::string& id : alive) Heartbeat(id, 1);
      Wait(Duration::Seconds(1));
    }
  }
  static std::string SubscriptionTo(const std::string& topic) {
    kafka::ConsumerProtocolSubscription subscription;
    subscription.topics = {topic};
    return kafka::WriteEmbedded(1, subscription);
  }

  std::string a;
  std::string b;
};

TEST_F(ClassicGroupTest, ANewGroupWaitsWhileMembersArrive) {
  const RequestId first = Join(JoinRequest("", "", "one"));
  Wait(Duration::Milliseconds(400));
  const RequestId second = Join(JoinRequest("", "", "two"));
  Wait(Duration::Milliseconds(400));
  EXPECT_EQ(ReplyTo(first), nullptr);
  EXPECT_EQ(Describe().state(), "joining");
  Wait(Duration::Milliseconds(100));
  const Joined leader = Get<Joined>(first);
  EXPECT_EQ(leader.generation(), 1);
  EXPECT_EQ(leader.protocol(), "range");
  EXPECT_EQ(leader.leader(), leader.member_id());
  EXPECT_EQ(leader.members_size(), 2);
  EXPECT_EQ(Get<Joined>(second).members_size(), 0);
  EXPECT_EQ(Describe().state(), "assigning");
}

TEST_F(ClassicGroupTest, MembersLearnOnlyWhatIsCommittedAndDoNotExpireMeanwhile) {
  hold_commits = true;
  v1::JoinGroupRequest request = JoinRequest("");
  request.set_session_timeout_ms(1'000);
  const RequestId join = Join(request);
  Wait(Duration::Seconds(1));
  Wait(Duration::Seconds(5));
  EXPECT_EQ(ReplyTo(join), nullptr);
  Commit();
  a = Get<Joined>(join).member_id();
  Wait(Duration::Milliseconds(900));
  const RequestId sync = Sync(a, 1, {{a, "A"}});
  const RequestId again = Sync(a, 1, {{a, "other"}});
  EXPECT_EQ(ReplyTo(sync), nullptr);
  EXPECT_EQ(ReplyTo(again), nullptr);
  Commit();
  EXPECT_EQ(AssignmentOf(sync), "A");
  EXPECT_EQ(AssignmentOf(again), "A");
}

TEST_F(ClassicGroupTest, ARequiredMemberIdDelaysARebalanceUntilItExpires) {
  JoinTwo();
  SyncTwo();
  v1::JoinGroupRequest request = JoinRequest("");
  request.set_require_member_id(true);
  const Joined refused = Get<Joined>(Join(request));
  EXPECT_EQ(refused.error().code(), v1::MEMBER_ID_REQUIRED);
  EXPECT_EQ(Heartbeat(a, 1), v1::NONE);
  const RequestId join = Join(JoinRequest(a));
  Join(JoinRequest(b));
  EXPECT_EQ(ReplyTo(join), nullptr);
  Wait(Duration::Seconds(10));
  EXPECT_EQ(Get<Joined>(join).members_size(), 2);
  EXPECT_EQ(CodeOf(Join(JoinRequest(refused.member_id()))), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(ClassicGroupTest, AFollowerThatJoinsAgainUnchangedCausesNoRebalance) {
  JoinTwo();
  SyncTwo();
  EXPECT_EQ(Get<Joined>(Join(JoinRequest(b))).generation(), 1);
  EXPECT_EQ(Heartbeat(a, 1), v1::NONE);
  Join(JoinRequest(b, "", "changed"));
  EXPECT_EQ(Heartbeat(a, 1), v1::REBALANCE_IN_PROGRESS);
}

TEST_F(ClassicGroupTest, AMemberThatDoesNotJoinIsRemovedButOneThatWaitsIsNot) {
  JoinTwo();
  SyncTwo();
  const RequestId join = Join(JoinRequest(b, "", "changed"));
  WaitSeconds(29, {a});
  EXPECT_EQ(ReplyTo(join), nullptr);
  WaitSeconds(1, {a});
  EXPECT_EQ(Get<Joined>(join).leader(), b);
  EXPECT_EQ(Heartbeat(a, 1), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(ClassicGroupTest, ALeaderThatNeverSyncsIsRemoved) {
  JoinTwo();
  const RequestId sync = Sync(b, 1);
  WaitSeconds(30, {a});
  EXPECT_EQ(CodeOf(sync), v1::REBALANCE_IN_PROGRESS);
  EXPECT_EQ(Get<Joined>(Join(JoinRequest(b))).members_size(), 1);
}

TEST_F(ClassicGroupTest, SilentMembersAreRemoved) {
  JoinTwo();
  SyncTwo();
  WaitSeconds(10, {a});
  EXPECT_EQ(Heartbeat(b, 1), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(Heartbeat(a, 1), v1::REBALANCE_IN_PROGRESS);
  Wait(Duration::Seconds(10));
  EXPECT_EQ(Describe().state(), "empty");
  EXPECT_EQ(Describe().type(), "classic");
}

TEST_F(ClassicGroupTest, AStaticMemberRestartsWithoutARebalanceAndFencesItsOldId) {
  JoinTwo("one", "two");
  SyncTwo();
  const Joined old_client = Get<Joined>(Join(JoinRequest("", "one")));
  EXPECT_EQ(old_client.leader(), a);
  EXPECT_EQ(old_client.members_size(), 0);
  v1::JoinGroupRequest request = JoinRequest("", "one");
  request.set_can_skip_assignment(true);
  const Joined joined = Get<Joined>(Join(request));
  EXPECT_TRUE(joined.skip_assignment());
  EXPECT_EQ(joined.leader(), joined.member_id());
  FailOver();
  EXPECT_EQ(AssignmentOf(Sync(joined.member_id(), 1)), "A");
  EXPECT_EQ(Heartbeat(a, 1, "one"), v1::FENCED_INSTANCE_ID);
  EXPECT_EQ(Heartbeat(b, 1, "two"), v1::NONE);
}

TEST_F(ClassicGroupTest, AStaticMemberThatKeepsRestartingDoesNotKeepADeadOneAlive) {
  JoinTwo("one", "two");
  SyncTwo();
  const v1::JoinGroupRequest restart = JoinRequest("", "one");
  for (int i = 0; i < 3; ++i) {
    Wait(Duration::Milliseconds(restart.session_timeout_ms() * 2 / 5));
    Join(restart);
  }
  EXPECT_EQ(Heartbeat(b, 1, "two"), v1::UNKNOWN_MEMBER_ID);
}

// The only member is static, and reads both partitions of the topic "t".
class StaticConsumerTest : public ClassicGroupTest {
 protected:
  StaticConsumerTest() {
    const RequestId join = Join(JoinRequest("", "one", SubscriptionTo("t")));
    Wait(Duration::Seconds(5));
    a = Get<Joined>(join).member_id();
    kafka::ConsumerProtocolAssignment assignment;
    assignment.assigned_partitions.push_back({"t", {0, 1}});
    Sync(a, 1, {{a, kafka::WriteEmbedded(1, assignment)}});
  }
  Joined Restart(const std::string& topic) {
    return Get<Joined>(Join(JoinRequest("", "one", SubscriptionTo(topic))));
  }
};

TEST_F(StaticConsumerTest, OtherTopicsStartARebalance) {
  EXPECT_EQ(Restart("t").generation(), 1);
  EXPECT_EQ(Restart("u").generation(), 2);
}

TEST_F(StaticConsumerTest, AMemberThatReadASuccessorCannotOverwriteTheOffsetsOfAnUndeletedTopic) {
  const PartitionId old = P("t", 0);
  ASSERT_EQ(CommitResult(Commit("g", a, 1, old, 5)), v1::NONE);
  SetTopic("t", 2, /*incarnation=*/2);
  EXPECT_EQ(CommitResult(Commit("g", a, 1, P("t", 0), 12)), v1::NONE);
  SetTopic("t", 2, /*incarnation=*/1);
  EXPECT_NE(CommitResult(Commit("g", a, 1, old, 12)), v1::NONE);
  EXPECT_EQ(Heartbeat(a, 1, "one"), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(Fetched(Fetch("g", {old})), 5);
}

TEST_F(StaticConsumerTest, APartitionWithoutACommitStartsAtZeroAfterAnUndelete) {
  ASSERT_EQ(CommitResult(Commit("g", a, 1, P("t", 0), 5)), v1::NONE);
  SetTopic("t", 2, /*incarnation=*/2);
  SetTopic("t", 2, /*incarnation=*/1);
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 0)})), 5);
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 1)})), 0);
}

TEST_F(StaticConsumerTest, AGroupThatBecameEmptyDuringTheDeletionStartsAtZeroToo) {
  ASSERT_EQ(CommitResult(Commit("g", a, 1, P("t", 0), 5)), v1::NONE);
  SetTopic("t", 2, /*incarnation=*/2);
  Wait(Duration::Seconds(600));
  SetTopic("t", 2, /*incarnation=*/1);
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 1)})), 0);
}

TEST_F(StaticConsumerTest, AGroupThatWasEmptyBeforeTheDeletionGetsNoNewOffsets) {
  ASSERT_EQ(CommitResult(Commit("g", a, 1, P("t", 0), 5)), v1::NONE);
  Wait(Duration::Seconds(600));
  Wait(Duration::Seconds(1));
  SetTopic("t", 2, /*incarnation=*/2);
  SetTopic("t", 2, /*incarnation=*/1);
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 1)})), std::nullopt);
}

TEST_F(StaticConsumerTest, TheNextCoordinatorNoticesAnUndelete) {
  ASSERT_EQ(CommitResult(Commit("g", a, 1, P("t", 0), 5)), v1::NONE);
  SetTopic("t", 2, /*incarnation=*/2);
  coordinator->Resign({});
  SetTopic("t", 2, /*incarnation=*/1);
  StartCoordinator();
  EXPECT_NE(CommitResult(Commit("g", a, 1, P("t", 0), 12)), v1::NONE);
  EXPECT_EQ(coordinator->committed().Find("g")->offsets.at(P("t", 0)).topic, "t");
}

TEST_F(StaticConsumerTest, NewPartitionsStartARebalance) {
  a = Restart("t").member_id();
  FailOver();
  SetTopic("unrelated", 1);
  EXPECT_EQ(Heartbeat(a, 1, "one"), v1::NONE);
  SetTopic("t", 3);
  EXPECT_EQ(Heartbeat(a, 1, "one"), v1::REBALANCE_IN_PROGRESS);
  FailOver();
  EXPECT_EQ(Heartbeat(a, 1, "one"), v1::REBALANCE_IN_PROGRESS);
}

TEST_F(ClassicGroupTest, LeaveAnswersForEachMember) {
  JoinTwo("one", "two");
  const auto left =
      Get<v1::LeaveGroupResponse>(Leave({{"", "one"}, {"x", "two"}, {"", "three"}, {"", ""}}));
  std::vector<v1::ErrorCode> codes;
  for (const v1::Error& error : left.errors()) codes.push_back(error.code());
  EXPECT_EQ(codes, (std::vector{v1::NONE, v1::FENCED_INSTANCE_ID, v1::UNKNOWN_MEMBER_ID,
                                v1::UNKNOWN_MEMBER_ID}));
  EXPECT_EQ(Heartbeat(b, 1), v1::REBALANCE_IN_PROGRESS);
}

TEST_F(ClassicGroupTest, CommitsFollowTheStateOfTheGroup) {
  JoinTwo();
  EXPECT_EQ(CommitAs(a, 1), v1::REBALANCE_IN_PROGRESS);
  SyncTwo();
  EXPECT_EQ(CommitAs(b, 1), v1::NONE);
  EXPECT_EQ(CommitAs(b, 0), v1::ILLEGAL_GENERATION);
  EXPECT_EQ(CommitAs("x", 1), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(CommitAs("", -1), v1::NON_EMPTY_GROUP);
  Leave({{a, ""}});
  EXPECT_EQ(CommitAs(b, 1), v1::NONE);
  Leave({{b, ""}});
  EXPECT_EQ(CommitAs("", -1), v1::NONE);
}

TEST_F(ClassicGroupTest, ANewCoordinatorContinuesTheGeneration) {
  JoinTwo();
  const RequestId waiting = Sync(b, 1);
  FailOver();
  EXPECT_EQ(CodeOf(waiting), v1::NOT_COORDINATOR);
  SyncTwo();
  FailOver();
  WaitSeconds(60, {a, b});
  EXPECT_EQ(Heartbeat(a, 1), v1::NONE);
  EXPECT_EQ(AssignmentOf(Sync(b, 1)), "B");
}

TEST_F(ClassicGroupTest, AFailedAppendUndoesTheAssignment) {
  JoinTwo();
  const RequestId waiting = Sync(b, 1);
  fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  EXPECT_EQ(CodeOf(Sync(a, 1, {{b, "lost"}})), v1::NOT_ENOUGH_REPLICAS);
  EXPECT_EQ(CodeOf(waiting), v1::NOT_ENOUGH_REPLICAS);
  fail_appends = absl::OkStatus();
  SyncTwo();
}

TEST_F(ClassicGroupTest, AGroupChangesItsProtocolOnlyWhenItIsEmptyAndKeepsItsOffsets) {
  JoinTwo();
  SyncTwo();
  EXPECT_EQ(CommitAs(a, 1), v1::NONE);
  TestMember native(*this, "g");
  native.Connect();
  EXPECT_EQ(EndOf(native.stream()), v1::INCONSISTENT_GROUP_PROTOCOL);
  Leave({{a, ""}, {b, ""}});
  native.Connect();
  EXPECT_EQ(Describe().type(), "consumer");
  EXPECT_EQ(CodeOf(Join(JoinRequest(""))), v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_EQ(Get<v1::LeaveGroupResponse>(Leave({{native.id(), ""}})).errors(0).code(), v1::NONE);
  JoinTwo();
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 0)})), 7);
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 1)})), std::nullopt);
}

TEST_F(ClassicGroupTest, OnlyAnEmptyGroupCanBeDeletedAndNothingRemains) {
  v1::DeleteGroupRequest remove;
  remove.set_group("g");
  JoinTwo();
  EXPECT_EQ(CodeOf(Call(coordinator->part<GroupCleaner>(), &GroupCleaner::DeleteGroup, remove)),
            v1::NON_EMPTY_GROUP);
  Leave({{a, ""}, {b, ""}});
  EXPECT_EQ(CodeOf(Call(coordinator->part<GroupCleaner>(), &GroupCleaner::DeleteGroup, remove)),
            v1::NONE);
  EXPECT_TRUE(coordinator->committed().groups().empty());
}

TEST_F(ClassicGroupTest, TheDescriptionHasThePartitionsOfConsumers) {
  kafka::ConsumerProtocolAssignment assignment;
  assignment.assigned_partitions = {{"t", {0, 1}}};
  JoinTwo("a", "b", SubscriptionTo("t"));
  SyncTwo(kafka::WriteEmbedded(1, assignment));
  const v1::GroupDescription group = Describe();
  EXPECT_EQ(group.protocol(), "range");
  EXPECT_EQ(group.members(0).topics(0), "t");
  EXPECT_EQ(group.members(0).assignment(0).partitions_size(), 2);
  EXPECT_EQ(group.members(1).assignment_size(), 0);
  EXPECT_EQ(group.members(1).classic_assignment(), "B");
}

TEST_F(ClassicGroupTest, InvalidJoinsAreRefused) {
  JoinTwo();
  const auto code = [&](auto change) {
    v1::JoinGroupRequest join = JoinRequest("");
    change(join);
    return CodeOf(Join(join));
  };
  EXPECT_EQ(code([](auto& join) { join.set_group("\xff"); }), v1::INVALID_GROUP_ID);
  EXPECT_EQ(code([](auto& join) { join.set_instance_id("\xff"); }), v1::INVALID_REQUEST);
  EXPECT_EQ(code([](auto& join) { join.set_session_timeout_ms(999); }),
            v1::INVALID_SESSION_TIMEOUT);
  EXPECT_EQ(code([](auto& join) { join.set_protocol_type("connect"); }),
            v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_EQ(code([](auto& join) { join.mutable_protocols(0)->set_name("x"); }),
            v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_EQ(CodeOf(Join(JoinRequest("", "", std::string(8 << 20, 'x')))),
            v1::GROUP_MAX_SIZE_REACHED);
  EXPECT_EQ(CodeOf(Sync(a, 1, {{a, std::string((8 << 20) + 1, 'x')}})), v1::MESSAGE_TOO_LARGE);
}

class ClassicExpiryTest : public ClassicGroupTest {
 protected:
  ClassicExpiryTest() : ClassicGroupTest({.offsets_retention = Duration::Seconds(60)}) {
    SetTopic("old", 1);
    Commit("g", "", -1, P("t", 0), 1);
    Commit("g", "", -1, P("old", 0), 2);
  }
};

TEST_F(ClassicExpiryTest, OnlyTheOffsetsOfUnreadTopicsExpireWhileThereAreMembers) {
  JoinTwo("", "", SubscriptionTo("t"));
  SyncTwo();
  WaitSeconds(200, {a, b});
  EXPECT_EQ(Fetched(Fetch("g", {P("t", 0)})), 1);
  EXPECT_EQ(Fetched(Fetch("g", {P("old", 0)})), std::nullopt);
  WaitSeconds(200, {});
  EXPECT_TRUE(coordinator->committed().groups().empty());
}

TEST_F(ClassicExpiryTest, NothingExpiresIfTheSubscriptionsCannotBeRead) {
  JoinTwo();
  SyncTwo();
  WaitSeconds(200, {a, b});
  EXPECT_EQ(Describe().offsets_size(), 2);
}

}  // namespace

}  // namespace conclave::group
