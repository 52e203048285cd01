#include "broker/group/classic/classic_member_adapter.h"

#include <gtest/gtest.h>

#include "broker/group/classic/consumer_harness.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::group {
namespace {

// The group starts with the classic member `old`, which owns both partitions.
class MixedGroupTest : public testing::Test, public ClassicHarness {
 protected:
  struct Client {
    std::string id;
    std::string instance = {};
    int32_t epoch = 0;
    Indexes owned = {};
  };

  explicit MixedGroupTest(const std::string& instance = "")
      : ClassicHarness({.feature_level = [this] { return level; }, .max_members_per_group = 3}),
        old{"", instance} {
    const RequestId joining = SendJoin(old);
    Wait(Duration::Seconds(1));
    Joined(old, joining);
    Sync(old.id, old.epoch, {{old.id, AssignmentWith({0, 1})}});
    old.owned = {0, 1};
  }

  RequestId SendJoin(const Client& client) {
    return Join(JoinRequest(client.id, client.instance, SubscriptionOwning(client.owned)));
  }
  v1::JoinGroupResponse Joined(Client& client, RequestId request) {
    const auto response = Get<v1::JoinGroupResponse>(request);
    client.id = response.member_id();
    client.epoch = response.generation();
    return response;
  }
  // Joins and syncs. An eager member clears `owned` before.
  void Rejoin(Client& client) {
    EXPECT_EQ(Joined(client, SendJoin(client)).leader(), "");
    client.owned =
        IndexesOfAssignment(Get<v1::SyncGroupResponse>(Sync(client.id, client.epoch)).assignment());
  }
  v1::ErrorCode Beat(const Client& client) {
    return Heartbeat(client.id, client.epoch, client.instance);
  }
  // Sends a heartbeat of KIP-848.
  v1::ErrorCode Poll(Client& client) {
    const RequestId call =
        Call(*adapter, &ConsumerHeartbeatAdapter::Heartbeat,
             FullHeartbeat(client.id, client.instance, client.epoch, client.owned));
    if (CodeOf(call) != v1::NONE) return CodeOf(call);
    const auto response = Get<v1::ConsumerHeartbeatResponse>(call);
    client.epoch = response.member_epoch();
    client.owned = IndexesOfAssignment(response.assignment());
    return v1::NONE;
  }
  // Afterwards `old` owns partition 0, and `modern` owns partition 1.
  void Mix() {
    Poll(modern);
    old.owned.clear();
    Rejoin(old);
    Poll(modern);
    ASSERT_EQ(modern.owned, Indexes{1});
  }
  v1::ErrorCode CommitOf(const Client& client) {
    return CommitResult(Commit("g", client.id, client.epoch, P("t", 1), 5));
  }

  FeatureLevel level = 4;
  Client old;
  Client modern{"modern"};
};

TEST_F(MixedGroupTest, AnUndeleteRemovesTheMembersOfBothProtocols) {
  Mix();
  ASSERT_EQ(CommitOf(modern), v1::NONE);
  SetTopic("t", 2, /*incarnation=*/2);
  SetTopic("t", 2, /*incarnation=*/1);
  EXPECT_EQ(CommitOf(old), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(CommitOf(modern), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(MixedGroupTest, TheAnswerToAnUnknownOwnerDoesNotShowWhetherItsPartitionExists) {
  Mix();
  for (const int32_t partition : {0, 99})
    EXPECT_EQ(CodeOf(SendJoin({"invented", "", 0, {partition}})), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(MixedGroupTest, ACoordinatorRefusesRequestsWhileTooManyBytesAreUncommitted) {
  Mix();
  hold_commits = true;
  v1::JoinGroupRequest join =
      JoinRequest(old.id, "", SubscriptionOwning({}) + std::string(900'000, 'x'));
  int accepted = 0;
  while (accepted < 100 && !replies.contains(Join(join))) ++accepted;
  EXPECT_LT(accepted, 25);
  Commit();
  EXPECT_EQ(Poll(modern), v1::NONE);
}

TEST_F(MixedGroupTest, AnEagerMemberCommitsAndHandsOverInOneRound) {
  EXPECT_EQ(Poll(modern), v1::NONE);
  EXPECT_TRUE(modern.owned.empty());
  EXPECT_EQ(Beat(old), v1::REBALANCE_IN_PROGRESS);
  EXPECT_EQ(CommitOf(old), v1::NONE);
  const Client before = old;
  Mix();
  EXPECT_EQ(old.owned, Indexes{0});
  EXPECT_EQ(Beat(old), v1::NONE);
  EXPECT_EQ(CommitOf(before), v1::ILLEGAL_GENERATION);
  EXPECT_EQ(Beat(before), v1::ILLEGAL_GENERATION);
  const v1::GroupDescription group = Describe();
  EXPECT_EQ(group.type(), "consumer");
  EXPECT_EQ(group.state(), "stable");
  for (const auto& member : group.members())
    EXPECT_EQ(member.is_classic(), member.member_id() == old.id);
}

TEST_F(MixedGroupTest, ACooperativeMemberHandsOverInTwoRoundsAlsoUnderNewCoordinators) {
  Poll(modern);
  FailOver();
  Rejoin(old);
  EXPECT_EQ(old.owned, Indexes{0});
  FailOver();
  Poll(modern);
  EXPECT_TRUE(modern.owned.empty());
  EXPECT_EQ(CommitOf(old), v1::NONE);
  Rejoin(old);
  Poll(modern);
  EXPECT_EQ(modern.owned, Indexes{1});
}

TEST_F(MixedGroupTest, ALateJoinOrSyncFreesNoPartition) {
  Poll(modern);
  SendJoin({old.id});
  Poll(modern);
  EXPECT_TRUE(modern.owned.empty());

  old.owned.clear();
  Rejoin(old);
  Client third;
  SetTopic("t", 6);
  old.owned.clear();
  Rejoin(old);
  Rejoin(third);
  const Member before = *coordinator->committed().FindMember("g", old.id);
  ASSERT_FALSE(before.Revoked().empty());
  Sync(old.id, old.epoch);
  EXPECT_EQ(*coordinator->committed().FindMember("g", old.id), before);
}

TEST_F(MixedGroupTest, TheGenerationFencesACommitInATransaction) {
  Poll(modern);
  v1::CommitOffsetsRequest commit;
  commit.set_group("g");
  commit.set_member_id(old.id);
  commit.set_member_epoch(old.epoch);
  commit.set_kafka_rules(true);
  commit.mutable_transaction()->set_producer_id(1);
  commit.add_offsets()->set_topic("t");
  const auto start = [&] {
    const RequestId request = NewRequest();
    coordinator->part<OffsetCommitHandler>().CommitOffsets(request, commit, now);
    EXPECT_TRUE(std::holds_alternative<VerifyTransaction>(adapter->TakeActions().at(0)));
    return request;
  };
  const auto finish = [&](RequestId request) {
    coordinator->part<OffsetCommitHandler>().TransactionVerified(
        request, v1::VerifyTransactionResponse(), now);
    CoordinatorHarness::Run();
    return CommitResult(request);
  };
  EXPECT_EQ(finish(start()), v1::NONE);
  const RequestId overtaken = start();
  Rejoin(old);
  EXPECT_EQ(finish(overtaken), v1::ILLEGAL_GENERATION);
}

TEST_F(MixedGroupTest, TheGroupBecomesClassicAgainAndItsMembersCanStillCommit) {
  Mix();
  Leave({{modern.id, ""}});
  FailOver();
  EXPECT_EQ(Describe().type(), "classic");
  EXPECT_EQ(Beat(old), v1::REBALANCE_IN_PROGRESS);
  EXPECT_EQ(CodeOf(Sync(old.id, old.epoch)), v1::REBALANCE_IN_PROGRESS);
  EXPECT_EQ(CommitOf(old), v1::NONE);
  const Client before = old;
  EXPECT_EQ(Joined(old, SendJoin(old)).leader(), old.id);
  EXPECT_GT(old.epoch, modern.epoch);
  Sync(old.id, old.epoch);
  EXPECT_EQ(Beat(old), v1::NONE);
  EXPECT_EQ(CommitOf(before), v1::ILLEGAL_GENERATION);
}

TEST_F(MixedGroupTest, AConversionEndsTheCallsThatWaitForARebalance) {
  const RequestId waiting = SendJoin({});
  Poll(modern);
  EXPECT_EQ(CodeOf(waiting), v1::REBALANCE_IN_PROGRESS);
  EXPECT_TRUE(modern.owned.empty());
}

TEST_F(MixedGroupTest, AConversionFencesTheCommitsOfAMemberThatHasGivenUpItsPartitions) {
  Mix();
  Client second;
  Rejoin(second);
  Leave({{modern.id, ""}});
  SendJoin({old.id});
  Client next{"next"};
  Poll(next);
  EXPECT_EQ(CommitOf(old), v1::ILLEGAL_GENERATION);
  EXPECT_EQ(CommitOf(second), v1::NONE);
}

TEST_F(MixedGroupTest, AFailedAppendUndoesAConversion) {
  fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  EXPECT_EQ(Poll(modern), v1::NOT_ENOUGH_REPLICAS);
  EXPECT_EQ(Beat(old), v1::NONE);
  EXPECT_EQ(Describe().type(), "classic");
  fail_appends = absl::OkStatus();
  Mix();
  fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  Leave({{modern.id, ""}});
  EXPECT_EQ(Beat(old), v1::NONE);
  EXPECT_TRUE(classic->groups().empty());
}

TEST_F(MixedGroupTest, ANewCoordinatorFinishesAConversionWhoseLastBatchWasLost) {
  Poll(modern);
  FailOver(log().size() - 1);
  EXPECT_EQ(Describe().type(), "classic");
  EXPECT_EQ(Beat(old), v1::REBALANCE_IN_PROGRESS);
}

TEST_F(MixedGroupTest, AMemberThatDoesNotJoinAgainIsRemovedAndMustGiveUpItsPartitions) {
  Poll(modern);
  for (int second = 0; second < 40; ++second) {
    EXPECT_EQ(Beat(old), v1::REBALANCE_IN_PROGRESS);
    Poll(modern);
    Wait(Duration::Seconds(1));
  }
  Poll(modern);
  EXPECT_EQ(modern.owned, (Indexes{0, 1}));
  EXPECT_EQ(CodeOf(SendJoin(old)), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(MixedGroupTest, ANewMemberGetsItsIdFirstAndMustFitTheGroup) {
  Mix();
  v1::JoinGroupRequest join = JoinRequest("", "", SubscriptionOwning({}));
  join.set_require_member_id(true);
  const auto code_with = [&](auto change) {
    v1::JoinGroupRequest changed = join;
    change(changed);
    return CodeOf(Join(changed));
  };
  EXPECT_EQ(code_with([](auto& it) { it.set_protocol_type("connect"); }),
            v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_EQ(code_with([](auto& it) { it.mutable_protocols(0)->set_name("x"); }),
            v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_EQ(
      code_with([](auto& it) { it.mutable_protocols(0)->set_metadata(std::string(8 << 20, 0)); }),
      v1::GROUP_MAX_SIZE_REACHED);
  for (const char* id : {"modern", "\xff"})
    EXPECT_EQ(code_with([&](auto& it) { it.set_member_id(id); }), v1::UNKNOWN_MEMBER_ID);
  const auto first = Get<v1::JoinGroupResponse>(Join(join));
  EXPECT_EQ(first.error().code(), v1::MEMBER_ID_REQUIRED);
  Client third{first.member_id()};
  Rejoin(third);
  EXPECT_EQ(CodeOf(Join(join)), v1::GROUP_MAX_SIZE_REACHED);
}

TEST_F(MixedGroupTest, AMemberCannotUseTheCallsOfTheOtherProtocol) {
  Mix();
  EXPECT_EQ(Poll(old), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(Beat(modern), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(MixedGroupTest, BelowLevel4TheErrorNamesTheUpgrade) {
  level = 3;
  TestMember native(*this, "g");
  native.Connect();
  EXPECT_EQ(EndOf(native.stream()), v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_NE(ended[native.stream()].message().find("conclave cluster upgrade"), std::string::npos);
  Leave({{old.id, ""}});
  Poll(modern);
  EXPECT_EQ(CodeOf(SendJoin({})), v1::INCONSISTENT_GROUP_PROTOCOL);
}

TEST_F(MixedGroupTest, TheCompactedLogHasTheSameState) {
  const auto expect_same = [&] {
    std::map<std::string, GroupRecord> newest;
    for (const Batch& batch : log()) {
      for (const GroupRecord& record : batch.records) newest[record.key] = record;
    }
    GroupImage image;
    for (const auto& [key, record] : newest) {
      if (record.value) image.Apply(record);
    }
    EXPECT_EQ(image, coordinator->committed());
  };
  Mix();
  expect_same();
  Leave({{modern.id, ""}});
  expect_same();
}

class StaticMixedGroupTest : public MixedGroupTest {
 protected:
  StaticMixedGroupTest() : MixedGroupTest("one") {}
};

TEST_F(StaticMixedGroupTest, AnInstanceKeepsItsPartitionsWhenItRestartsWithTheOtherProtocol) {
  modern.instance = "one";
  Poll(modern);
  EXPECT_EQ(modern.owned, (Indexes{0, 1}));
  EXPECT_EQ(Beat(old), v1::FENCED_INSTANCE_ID);
  Client other{"other"};
  Poll(other);
  Client again{"", "one"};
  Rejoin(again);
  EXPECT_EQ(again.owned, Indexes{0});
  EXPECT_EQ(Poll(modern), v1::FENCED_INSTANCE_ID);
  Poll(other);
  EXPECT_EQ(other.owned, Indexes{1});
}

TEST_F(StaticMixedGroupTest, TheGroupBecomesClassicWhenItsLastInstanceDoes) {
  modern.instance = "one";
  Poll(modern);
  SendJoin({"", "one"});
  EXPECT_EQ(Describe().type(), "classic");
  EXPECT_EQ(Describe().members_size(), 1);
}

}  // namespace
}  // namespace conclave::group
