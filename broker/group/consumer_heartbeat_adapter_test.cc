#include "broker/group/consumer_heartbeat_adapter.h"

#include <gtest/gtest.h>

#include "broker/group/coordinator_harness.h"
#include "common/base/random/random.h"

namespace conclave::group {
namespace {

// A member that sends heartbeats as Kafka's clients do: only the fields that have changed.
struct PollingMember {
  CoordinatorHarness& harness;
  std::string id;
  std::string instance = "";
  int32_t epoch = 0;
  PartitionSet assigned = {};
  v1::ConsumerHeartbeatResponse last = {};

  v1::ConsumerHeartbeatRequest Request() const {
    v1::ConsumerHeartbeatRequest request;
    request.set_group("g");
    request.set_member_id(id);
    request.set_instance_id(instance);
    request.set_member_epoch(epoch);
    if (epoch != 0) return request;
    request.set_rebalance_timeout_ms(86'400'000);
    request.mutable_topics()->add_names("t");
    request.mutable_owned();
    return request;
  }
  v1::ErrorCode Send(const v1::ConsumerHeartbeatRequest& request) {
    const RequestId call = harness.NewRequest();
    harness.adapter->Heartbeat(call, request, harness.now);
    harness.Run();
    const Reply& reply = harness.replies.at(call);
    if (!reply.status.ok()) return ErrorCodeOf(reply.status);
    last = std::get<v1::ConsumerHeartbeatResponse>(reply.response);
    id = last.member_id();
    epoch = last.member_epoch();
    if (last.has_assignment()) assigned.clear();
    for (const auto& topic : last.assignment().topics()) {
      for (const int32_t index : topic.partitions())
        assigned.insert({*TopicId::FromBytes(topic.topic_id()), PartitionIndex(index)});
    }
    return v1::NONE;
  }
  v1::ErrorCode Poll() { return Send(Request()); }
  v1::ErrorCode Acknowledge() {
    v1::ConsumerHeartbeatRequest request = Request();
    request.mutable_owned();
    for (const PartitionId& partition : assigned) {
      auto& topic = *request.mutable_owned()->add_topics();
      topic.set_topic_id(partition.topic.ToBytes());
      topic.add_partitions(partition.index.value());
    }
    return Send(request);
  }
  v1::ErrorCode Leave(int32_t how = -1) {
    epoch = how;
    return Poll();
  }
};

class ConsumerHeartbeatAdapterTest : public ::testing::Test {
 protected:
  ConsumerHeartbeatAdapterTest() { harness.SetTopic("t", 2); }
  void Share() {
    a.Poll();
    b.Poll();
    a.Poll();
    a.Acknowledge();
    b.Poll();
  }

  CoordinatorHarness harness;
  PollingMember a{harness, "a"};
  PollingMember b{harness, "b"};
};

TEST_F(ConsumerHeartbeatAdapterTest, APartitionMovesAfterItsOwnerHasReportedTheRevocation) {
  a.id = "";
  ASSERT_EQ(a.Poll(), v1::NONE);
  EXPECT_NE(a.id, "");
  EXPECT_EQ(a.assigned.size(), 2u);
  b.Poll();
  EXPECT_EQ(b.last.heartbeat_interval_ms(), 1000);
  a.Poll();
  a.Poll();
  EXPECT_FALSE(a.last.has_assignment());
  b.Poll();
  EXPECT_EQ(b.assigned.size(), 0u);
  a.Acknowledge();
  b.Poll();
  EXPECT_EQ(b.assigned.size(), 1u);
  EXPECT_EQ(b.last.heartbeat_interval_ms(), 1000);
}

TEST_F(ConsumerHeartbeatAdapterTest, ALostResponseIsRepeatedAlsoByANewCoordinator) {
  a.Poll();
  b.Poll();
  PollingMember(a).Poll();
  harness.FailOver();
  harness.Wait(Duration::Seconds(44));
  EXPECT_EQ(a.Poll(), v1::NONE);
  EXPECT_EQ(a.assigned.size(), 1u);
  harness.Wait(Duration::Seconds(1));
  EXPECT_EQ(b.Poll(), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(ConsumerHeartbeatAdapterTest, APartitionThatTheMemberNeverHeardOfNeedsNoReport) {
  Share();
  b.Leave();
  b.epoch = 0;
  b.Poll();
  a.Poll();
  b.Poll();
  EXPECT_EQ(a.assigned.size(), 1u);
  EXPECT_EQ(b.assigned.size(), 1u);

  // The heartbeat that would deliver the second partition also gives up the topic.
  b.Leave();
  const PartitionSet known = a.assigned;
  v1::ConsumerHeartbeatRequest unsubscribe = a.Request();
  unsubscribe.mutable_topics();
  a.Send(unsubscribe);
  EXPECT_EQ(harness.coordinator->committed().FindMember("g", "a")->Revoked(), known);
}

TEST_F(ConsumerHeartbeatAdapterTest, AMemberThatJoinsAgainDoesNotRevokeWhatItHasLost) {
  a.Poll();
  v1::ConsumerHeartbeatRequest request = PollingMember{harness, "a"}.Request();
  request.mutable_topics()->clear_names();
  a.Send(request);
  b.Poll();
  EXPECT_EQ(b.assigned.size(), 2u);
}

TEST_F(ConsumerHeartbeatAdapterTest, AStaticMemberIsReplacedOnlyAfterItHasLeft) {
  a.instance = "i";
  Share();
  PollingMember next{harness, "z", "i"};
  EXPECT_EQ(next.Poll(), v1::UNRELEASED_INSTANCE_ID);
  PollingMember zombie = a;
  EXPECT_EQ(a.Leave(-2), v1::NONE);
  EXPECT_EQ(a.epoch, -2);
  EXPECT_EQ(next.Poll(), v1::NONE);
  EXPECT_EQ(next.assigned, a.assigned);
  EXPECT_EQ(zombie.Poll(), v1::FENCED_INSTANCE_ID);
}

TEST_F(ConsumerHeartbeatAdapterTest, APatternFollowsTheTopicsWithoutCommittingOffsets) {
  v1::ConsumerHeartbeatRequest request = a.Request();
  request.clear_topics();
  request.set_topic_pattern("(");
  EXPECT_EQ(a.Send(request), v1::INVALID_REGULAR_EXPRESSION);
  request.set_topic_pattern("log-.|__.*");
  EXPECT_EQ(a.Send(request), v1::NONE);
  for (const char* name : {"log-1", "log-12", "__consumer_offsets"}) harness.SetTopic(name, 1);
  request = a.Request();
  request.set_rack_id("the pattern is unchanged");
  a.Send(request);
  EXPECT_EQ(a.assigned, (PartitionSet{harness.P("log-1", 0), harness.P("__consumer_offsets", 0)}));
  EXPECT_TRUE(harness.coordinator->committed().Find("g")->offsets.empty());
}

TEST_F(ConsumerHeartbeatAdapterTest, OnlyABrokerThatChecksPermissionsRepeatsAssignments) {
  a.Poll();
  a.Poll();
  EXPECT_FALSE(a.last.has_assignment());
  CoordinatorHarness secured({.repeats_assignments = true});
  secured.SetTopic("t", 2);
  PollingMember member{secured, "a"};
  member.Poll();
  member.Poll();
  EXPECT_EQ(member.last.assignment().topics_size(), 1);
}

TEST_F(ConsumerHeartbeatAdapterTest, AnOlderEpochMayCommitOnlyItsOwnPartitions) {
  a.Poll();
  const int32_t old_epoch = a.epoch;
  Share();
  const auto commit = [&](int32_t epoch, const PollingMember& owner) {
    return harness.CommitResult(harness.Commit("g", "a", epoch, *owner.assigned.begin(), 1));
  };
  EXPECT_EQ(commit(old_epoch, a), v1::NONE);
  EXPECT_EQ(commit(old_epoch, b), v1::STALE_MEMBER_EPOCH);
  EXPECT_EQ(commit(a.epoch, b), v1::NONE);
}

TEST_F(ConsumerHeartbeatAdapterTest, ADelayedCommitFromTheRevocationDoesNotOverwriteTheNextOwner) {
  a.Poll();
  b.Poll();
  a.Poll();
  const int32_t revoking_epoch = a.epoch;
  a.Acknowledge();
  b.Poll();
  ASSERT_FALSE(b.assigned.empty());
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", "a", revoking_epoch, *b.assigned.begin(), 1)),
            v1::STALE_MEMBER_EPOCH);
}

TEST_F(ConsumerHeartbeatAdapterTest, AFailedAppendDoesNotRemoveTheMember) {
  a.Poll();
  b.Poll();
  a.Poll();
  harness.fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  EXPECT_EQ(a.Acknowledge(), v1::NOT_ENOUGH_REPLICAS);
  harness.fail_appends = absl::OkStatus();
  harness.Wait(Duration::Seconds(5));
  EXPECT_EQ(a.Acknowledge(), v1::NONE);
}

TEST_F(ConsumerHeartbeatAdapterTest, PollingMembersShareAGroupWithMembersOnStreams) {
  TestMember native(harness, "g");
  native.Connect();
  a.Poll();
  native.ApplyAssignment();
  a.Poll();
  EXPECT_EQ(native.owned().size(), 1u);
  EXPECT_EQ(a.assigned.size(), 1u);
}

// A client that applies its assignment some time after it has received it, and reports only
// changes.
struct SlowPollingClient {
  PollingMember member;
  PartitionSet owned = {};
  bool must_report = false;

  void Poll() {
    const PartitionSet before = member.assigned;
    must_report |= member.epoch == 0;
    if (member.Poll() == v1::UNKNOWN_MEMBER_ID) Forget();
    must_report |= member.assigned != before;
  }
  void Apply() {
    if (!must_report || member.epoch == 0) return;
    owned = member.assigned;
    const v1::ErrorCode code = member.Acknowledge();
    EXPECT_NE(code, v1::FENCED_MEMBER_EPOCH);
    must_report = code != v1::NONE || member.assigned != owned;
  }
  void Forget() {
    member.epoch = 0;
    member.assigned.clear();
    owned.clear();
  }
};

TEST(HeartbeatAdapterRandomTest, NoPartitionHasTwoOwnersAndNoRebalanceNeedsATimeout) {
  for (uint64_t seed = 1; seed <= 40 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    CoordinatorHarness harness;
    harness.SetTopic("t", 7);
    std::vector<SlowPollingClient> clients;
    for (const char* id : {"a", "b", "c", "d"}) clients.push_back({{harness, id}});
    const auto count_owned = [&] {
      PartitionSet all;
      for (const SlowPollingClient& client : clients) {
        for (const PartitionId& partition : client.owned) EXPECT_TRUE(all.insert(partition).second);
      }
      return all.size();
    };
    for (int step = 0; step < 200; ++step) {
      SlowPollingClient& client = clients[random.Below(clients.size())];
      harness.fail_appends =
          random.Chance(0.1) ? MakeError(v1::NOT_ENOUGH_REPLICAS, "test") : absl::OkStatus();
      if (random.Chance(0.03)) harness.FailOver();
      // The response to this heartbeat is lost.
      if (random.Chance(0.1)) PollingMember(client.member).Poll();
      if (random.Chance(0.1)) {
        if (random.Chance(0.7)) client.member.Leave();
        client.Forget();
      } else if (random.Chance(0.5)) {
        client.Poll();
      } else {
        client.Apply();
      }
      count_owned();
    }
    harness.fail_appends = absl::OkStatus();
    for (size_t step = 0; step < 8 * clients.size(); ++step) {
      clients[step % clients.size()].Poll();
      clients[step % clients.size()].Apply();
    }
    EXPECT_EQ(count_owned(), 7u);
    EXPECT_TRUE(harness.coordinator->committed().Find("g")->IsStable());
  }
}

TEST_F(ConsumerHeartbeatAdapterTest, InvalidHeartbeatsAreRefused) {
  v1::ConsumerHeartbeatRequest request = a.Request();
  request.mutable_topics()->add_names("\xff");
  EXPECT_EQ(a.Send(request), v1::INVALID_REQUEST);
  request.clear_topics();
  EXPECT_EQ(a.Send(request), v1::INVALID_REQUEST);
  a.Poll();
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", "a", a.epoch, harness.P("t", 0), 1, "\xff")),
            v1::INVALID_REQUEST);
  ++a.epoch;
  EXPECT_EQ(a.Poll(), v1::FENCED_MEMBER_EPOCH);
  EXPECT_EQ(a.Leave(-2), v1::INVALID_REQUEST);
}

}  // namespace

}  // namespace conclave::group
