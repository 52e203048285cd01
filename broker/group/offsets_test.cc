// Tests of committed offsets, and of what happens to running requests when the coordinator changes.
#include <gtest/gtest.h>

#include "broker/group/coordinator_harness.h"
#include "broker/group/partition_protos.h"

namespace conclave::group {
namespace {

class OffsetsTest : public ::testing::Test {
 protected:
  OffsetsTest() { harness.SetTopic("t", 4); }

  v1::ErrorCode CommitAlone(int32_t partition, int64_t offset, const std::string& note = "") {
    return harness.CommitResult(
        harness.Commit("g", "", -1, harness.P("t", partition), offset, note));
  }
  std::optional<int64_t> Read(int32_t partition) {
    return harness.Fetched(harness.Fetch("g", {harness.P("t", partition)}));
  }
  v1::ErrorCode StatusOf(RequestId request) {
    const Reply* reply = harness.ReplyTo(request);
    EXPECT_NE(reply, nullptr) << "not answered";
    return reply == nullptr ? v1::NONE : ErrorCodeOf(reply->status);
  }

  CoordinatorHarness harness;
};

TEST_F(OffsetsTest, CommittedOffsetsCanBeRead) {
  EXPECT_EQ(Read(0), std::nullopt);
  EXPECT_EQ(CommitAlone(0, 17, "note"), v1::NONE);
  const RequestId all = harness.Fetch("g");
  const auto& response = std::get<v1::FetchOffsetsResponse>(harness.ReplyTo(all)->response);
  ASSERT_EQ(response.offsets_size(), 1);
  EXPECT_EQ(response.offsets(0).topic(), "t");
  EXPECT_EQ(response.offsets(0).topic_id(), harness.P("t", 0).topic.ToBytes());
  EXPECT_EQ(response.offsets(0).offset(), 17);
  EXPECT_EQ(response.offsets(0).leader_epoch(), 4);
  EXPECT_EQ(response.offsets(0).metadata(), "note");
  EXPECT_EQ(CommitAlone(0, 3), v1::NONE);
  EXPECT_EQ(Read(0), 3);
  EXPECT_EQ(Read(1), std::nullopt);
}

TEST_F(OffsetsTest, AddedPartitionsAreReadFromTheBeginning) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  b.Connect();
  a.ApplyAssignment();
  b.ApplyAssignment();
  harness.SetTopic("t", 6);
  const auto expect_only_new_begun = [&] {
    for (int32_t p = 0; p < 4; ++p) EXPECT_EQ(Read(p), std::nullopt) << p;
    EXPECT_EQ(Read(4), 0);
    EXPECT_EQ(Read(5), 0);
  };
  expect_only_new_begun();
  // Partitions that a member has left behind are not new, and existing committed offsets stay.
  b.Leave();
  expect_only_new_begun();
  a.ApplyAssignment();
  EXPECT_EQ(a.Commit(harness.P("t", 4), 9), v1::NONE);
  harness.SetTopic("t", 7);
  EXPECT_EQ(Read(4), 9);
  EXPECT_EQ(Read(6), 0);
}

TEST_F(OffsetsTest, ATopicCreatedAfterTheSubscriptionIsReadFromTheBeginning) {
  harness.DeleteTopic("t");
  TestMember a(harness, "g");
  a.Connect();
  harness.SetTopic("t", 2);
  EXPECT_EQ(Read(0), 0);
  EXPECT_EQ(Read(1), 0);
  // The same applies to a topic that is deleted and created again, also with a new coordinator.
  harness.DeleteTopic("t");
  harness.SetTopic("t", 3, /*incarnation=*/2);
  for (int32_t p = 0; p < 3; ++p) EXPECT_EQ(Read(p), 0) << p;
  harness.FailOver();
  for (int32_t p = 0; p < 3; ++p) EXPECT_EQ(Read(p), 0) << p;
}

TEST_F(OffsetsTest, NewPartitionsStartAtZeroEvenAfterAFailedAppend) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  const auto fail_to_grow = [&](int32_t partitions) {
    harness.fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "too few");
    harness.SetTopic("t", partitions);
    harness.fail_appends = absl::OkStatus();
    EXPECT_EQ(Read(partitions - 1), std::nullopt);
  };
  fail_to_grow(5);
  b.Connect();
  EXPECT_EQ(Read(4), 0);
  fail_to_grow(6);
  harness.FailOver();
  EXPECT_EQ(Read(5), 0);
  for (int32_t p = 0; p < 4; ++p) EXPECT_EQ(Read(p), std::nullopt) << p;
}

TEST_F(OffsetsTest, AGroupWithoutRoomForNewPartitionsLosesItsMembersAndDoesNotGrow) {
  harness.coordinator->part<TopicChangeHandler>().SetAdmitPartitions(
      [](const std::string&, NewPartitions count) -> absl::StatusOr<std::shared_ptr<void>> {
        EXPECT_EQ(count.without_offset, count.unassigned);
        if (count.unassigned > 1) return MakeError(v1::OVERLOADED, "no room");
        return std::shared_ptr<void>();
      });
  TestMember a(harness, "g");
  a.Connect();
  harness.SetTopic("t", 5);
  EXPECT_EQ(Read(4), 0);
  harness.SetTopic("t", 7);
  EXPECT_EQ(Read(5), std::nullopt);
  EXPECT_EQ(harness.coordinator->committed().Find("g")->MemberCount(), 0u);
}

// Otherwise a group with the reset policy `latest` would read the whole topic.
TEST_F(OffsetsTest, AnOldTopicThatAMemberAddsToItsSubscriptionIsNotNew) {
  harness.SetTopic("u", 1);
  TestMember a(harness, "g");
  a.topics = {"u"};
  a.Connect();
  a.ApplyAssignment();
  a.Subscribe({"u", "t"});
  a.ApplyAssignment();
  for (int32_t p = 0; p < 4; ++p) EXPECT_EQ(Read(p), std::nullopt) << p;
  harness.SetTopic("t", 5);
  EXPECT_EQ(Read(4), 0) << "this partition is new";
}

TEST_F(OffsetsTest, AnEmptyGroupGetsNoOffsetsForNewPartitions) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  a.Leave();
  harness.SetTopic("t", 5);
  b.Connect();
  EXPECT_EQ(Read(4), std::nullopt);
}

TEST_F(OffsetsTest, ACommitIsVisibleOnlyAfterItsRecordIsCommitted) {
  EXPECT_EQ(CommitAlone(0, 1), v1::NONE);
  harness.hold_commits = true;
  const RequestId commit = harness.Commit("g", "", -1, harness.P("t", 0), 2);
  EXPECT_EQ(harness.ReplyTo(commit), nullptr);
  EXPECT_EQ(Read(0), 1);
  harness.Commit();
  EXPECT_EQ(harness.CommitResult(commit), v1::NONE);
  EXPECT_EQ(Read(0), 2);
}

TEST_F(OffsetsTest, AReadNeedsALeadershipCheckThatStartsAfterIt) {
  EXPECT_EQ(CommitAlone(0, 1), v1::NONE);
  harness.hold_rounds = true;
  const RequestId first = harness.Fetch("g", {harness.P("t", 0)});
  const RequestId second = harness.Fetch("g", {harness.P("t", 0)});
  EXPECT_EQ(harness.ReplyTo(first), nullptr);
  harness.Confirm();
  EXPECT_EQ(harness.Fetched(first), 1);
  // This read arrived when the leadership check was already running.
  EXPECT_EQ(harness.ReplyTo(second), nullptr);
  harness.Confirm();
  EXPECT_EQ(harness.Fetched(second), 1);
  const RequestId third = harness.Fetch("g", {harness.P("t", 0)});
  harness.coordinator->LeadershipNotConfirmed(
      ReadRound(3), MakeError(v1::COORDINATOR_NOT_AVAILABLE, "the ISR does not answer"));
  harness.Run();
  EXPECT_EQ(StatusOf(third), v1::COORDINATOR_NOT_AVAILABLE);
}

TEST_F(OffsetsTest, InvalidRequestsAreRefusedWithAReason) {
  const PartitionId good = harness.P("t", 0);
  const auto result = [&](const PartitionId& partition, int64_t offset, const std::string& note) {
    return harness.CommitResult(harness.Commit("g", "", -1, partition, offset, note));
  };
  EXPECT_EQ(result(harness.P("t", 4), 1, ""), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(result(harness.P("t", -1), 1, ""), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(result({TopicId::FromRandom(5, 5), PartitionIndex(0)}, 1, ""), v1::UNKNOWN_TOPIC_ID);
  EXPECT_EQ(result(good, -1, ""), v1::INVALID_REQUEST);
  EXPECT_EQ(result(good, 1, std::string(4097, 'n')), v1::OFFSET_METADATA_TOO_LARGE);
  EXPECT_EQ(result(good, 1, std::string(4096, 'n')), v1::NONE);
  EXPECT_EQ(harness.CommitResult(harness.Commit("", "", -1, good, 1)), v1::INVALID_GROUP_ID);
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", "", 0, good, 1)), v1::INVALID_REQUEST);
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", "m", 1, good, 1)), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(Read(0), 1);
}

TEST_F(OffsetsTest, AnInvalidOffsetDoesNotAffectTheOthers) {
  v1::CommitOffsetsRequest commit;
  commit.set_group("g");
  commit.set_member_epoch(-1);
  for (const int32_t partition : {0, 9, 1}) {
    auto& offset = *commit.add_offsets();
    offset.set_topic("t");
    offset.set_partition(partition);
    offset.set_offset(5);
  }
  const RequestId request = harness.NewRequest();
  harness.coordinator->part<OffsetCommitHandler>().CommitOffsets(request, commit, harness.now);
  harness.Run();
  const auto& response = std::get<v1::CommitOffsetsResponse>(harness.ReplyTo(request)->response);
  EXPECT_EQ(response.offsets(0).error().code(), v1::NONE);
  EXPECT_EQ(response.offsets(1).error().code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(response.offsets(2).error().code(), v1::NONE);
  EXPECT_EQ(Read(0), 5);
  EXPECT_EQ(Read(1), 5);
}

// R33: commits of a removed member.
TEST_F(OffsetsTest, R33_ACommitOfARemovedMemberChangesNothing) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  EXPECT_EQ(CommitAlone(0, 1), v1::NON_EMPTY_GROUP);
  EXPECT_EQ(a.Commit(harness.P("t", 0), 100), v1::NONE);
  // The member is stopped for longer than its session timeout. Another member takes over its
  // partition and continues.
  harness.Wait(Duration::Seconds(10));
  b.Connect();
  b.ApplyAssignment();
  EXPECT_EQ(b.Commit(harness.P("t", 0), 200), v1::NONE);
  EXPECT_EQ(a.Commit(harness.P("t", 0), 100), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(Read(0), 200);
}

TEST_F(OffsetsTest, AMemberCommitsOnlyForItsOwnedPartitions) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  b.Connect();
  a.ApplyAssignment();
  b.ApplyAssignment();
  for (const PartitionId& partition : a.owned()) {
    EXPECT_EQ(a.Commit(partition, 7), v1::NONE);
    EXPECT_EQ(b.Commit(partition, 3), v1::STALE_MEMBER_EPOCH);
  }
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", a.id(), a.epoch() + 1, *a.owned().begin(), 9)),
            v1::FENCED_MEMBER_EPOCH);
}

// --- Expiry and deletion ---

TEST_F(OffsetsTest, AGroupIsDeletedWithItsOffsetsOnceItIsEmpty) {
  const auto remove = [this] {
    v1::DeleteGroupRequest asked;
    asked.set_group("g");
    const RequestId request = harness.NewRequest();
    harness.coordinator->part<GroupCleaner>().DeleteGroup(request, asked, harness.now);
    harness.Run();
    return request;
  };
  EXPECT_EQ(StatusOf(remove()), v1::GROUP_ID_NOT_FOUND);
  EXPECT_EQ(CommitAlone(0, 1), v1::NONE);
  EXPECT_EQ(CommitAlone(1, 2), v1::NONE);
  TestMember member(harness, "g");
  member.Connect();
  EXPECT_EQ(StatusOf(remove()), v1::NON_EMPTY_GROUP);
  EXPECT_EQ(Read(0), 1);
  member.Leave();
  harness.hold_commits = true;
  const RequestId deleted = remove();
  EXPECT_EQ(harness.ReplyTo(deleted), nullptr) << "before it is committed";
  harness.Commit();
  EXPECT_EQ(StatusOf(deleted), v1::NONE);
  const auto& response = std::get<v1::DeleteGroupResponse>(harness.ReplyTo(deleted)->response);
  EXPECT_EQ(response.offsets(), 2);
  EXPECT_EQ(harness.coordinator->committed().Find("g"), nullptr);
  EXPECT_EQ(Read(0), std::nullopt);
}

TEST_F(OffsetsTest, OffsetsExpireAfterTheGroupEmptiedNotAfterTheCommit) {
  TestMember a(harness, "g");
  a.session_timeout_ms = 30 * 60 * 1000;
  a.Connect();
  a.ApplyAssignment();
  EXPECT_EQ(a.Commit(harness.P("t", 0), 42), v1::NONE);
  for (int step = 0; step < 24 * 9 * 4; ++step) {
    harness.Wait(Duration::Seconds(15 * 60));
    a.Heartbeat();
  }
  EXPECT_EQ(Read(0), 42);
  a.Leave();
  harness.Wait(Duration::Seconds(7 * 24 * 3600 - 60));
  EXPECT_EQ(Read(0), 42);
  harness.Wait(Duration::Seconds(120));
  EXPECT_EQ(Read(0), std::nullopt);
  EXPECT_EQ(harness.coordinator->committed().Find("g"), nullptr);
  EXPECT_NE(harness.notes.back().find("removed it with 1 committed offsets"), std::string::npos);
  // The broker's log must mention it, too.
  harness.FailOver();
  EXPECT_EQ(Read(0), std::nullopt);
}

TEST_F(OffsetsTest, AGroupUsedWithoutMembersIsKept) {
  for (int day = 0; day < 20; ++day) {
    EXPECT_EQ(CommitAlone(0, day), v1::NONE);
    harness.Wait(Duration::Seconds(24 * 3600));
  }
  EXPECT_EQ(Read(0), 19);
}

TEST_F(OffsetsTest, OffsetsOfDeletedTopicsAreDropped) {
  EXPECT_EQ(CommitAlone(0, 42), v1::NONE);
  harness.SetTopic("u", 1);
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", "", -1, harness.P("u", 0), 8)), v1::NONE);
  const PartitionId old = harness.P("t", 0);
  harness.DeleteTopic("t");
  EXPECT_EQ(harness.Fetched(harness.Fetch("g", {old})), std::nullopt);
  harness.SetTopic("t", 4, 2);
  EXPECT_EQ(Read(0), std::nullopt);
  EXPECT_EQ(harness.Fetched(harness.Fetch("g", {harness.P("u", 0)})), 8);
}

TEST_F(OffsetsTest, OffsetsAreHiddenWhileTheirTopicIsDeletedAndComeBackUnderItsNewName) {
  EXPECT_EQ(CommitAlone(0, 42), v1::NONE);
  const PartitionId old = harness.P("t", 0);
  bool is_deleted = true;
  harness.coordinator->part<TopicView>().SetIsDeleted(
      [&](TopicId id) { return is_deleted && id == old.topic; });
  harness.SetTopic("t", 4, 2);
  const auto all_offsets = [&] {
    return std::get<v1::FetchOffsetsResponse>(harness.ReplyTo(harness.Fetch("g", {}))->response);
  };
  EXPECT_EQ(Read(0), std::nullopt);
  EXPECT_EQ(harness.Fetched(harness.Fetch("g", {old})), std::nullopt);
  EXPECT_EQ(all_offsets().offsets_size(), 0);
  // The offsets do not expire while the topic is deleted, or right after the undelete.
  harness.Wait(CoordinatorConfig().offsets_retention * 2);
  is_deleted = false;
  harness.coordinator->TopicsChanged({{"old", TopicInfo{old.topic, 4}}}, {}, harness.now);
  harness.Wait(Duration::Seconds(600));
  EXPECT_EQ(harness.Fetched(harness.Fetch("g", {old})), 42);
  EXPECT_EQ(all_offsets().offsets(0).topic(), "old");
}

TEST_F(OffsetsTest, AStartOffsetNeverReplacesACommittedOne) {
  EXPECT_EQ(CommitAlone(0, 42), v1::NONE);
  v1::CommitOffsetsRequest commit;
  commit.set_group("g");
  commit.set_member_epoch(-1);
  for (const int32_t partition : {0, 1}) {
    v1::OffsetCommit& offset = *commit.add_offsets();
    offset.set_topic("t");
    offset.set_partition(partition);
    offset.set_offset(-1);
    offset.set_start_offset(7);
  }
  harness.coordinator->part<OffsetCommitHandler>().CommitOffsets(harness.NewRequest(), commit,
                                                                 harness.now);
  harness.Run();
  EXPECT_EQ(Read(0), 42);
  EXPECT_EQ(Read(1), 7);
}

TEST_F(OffsetsTest, AConsumerThatAsksByNameWaitsWhileAnUndeleteCanBringItsOffsetBack) {
  EXPECT_EQ(CommitAlone(0, 42), v1::NONE);
  const TopicId old = harness.P("t", 0).topic;
  bool is_deleted = true;
  harness.coordinator->part<TopicView>().SetIsDeleted(
      [&](TopicId id) { return is_deleted && id == old; });
  harness.coordinator->TopicsChanged({{"t", std::nullopt}}, {}, harness.now);
  const auto error_of = [&](int32_t partition) {
    v1::FetchOffsetsRequest fetch;
    fetch.set_group("g");
    fetch.add_topics()->set_topic("t");
    fetch.mutable_topics(0)->add_partitions(partition);
    const RequestId request = harness.NewRequest();
    harness.coordinator->FetchOffsets(request, fetch, harness.now);
    harness.Run();
    const auto& response = std::get<v1::FetchOffsetsResponse>(harness.ReplyTo(request)->response);
    return response.offsets(0).error().code();
  };
  EXPECT_EQ(error_of(0), v1::UNSTABLE_OFFSET_COMMIT);
  EXPECT_EQ(error_of(1), v1::UNKNOWN_TOPIC_OR_PARTITION);
  is_deleted = false;
  EXPECT_EQ(error_of(0), v1::UNKNOWN_TOPIC_OR_PARTITION);
}

TEST_F(OffsetsTest, ATopicDeletedBetweenTwoCoordinatorsIsDroppedByTheNext) {
  EXPECT_EQ(CommitAlone(0, 42), v1::NONE);
  const PartitionId old = harness.P("t", 0);
  harness.coordinator->Resign({});
  harness.DeleteTopic("t");
  harness.StartCoordinator();
  EXPECT_EQ(harness.coordinator->committed().Find("g")->offsets.count(old), 0u);
  // A topic that is only unknown keeps its offsets.
  EXPECT_EQ(harness.coordinator->committed().groups().size(), 1u);
}

// --- Coordinators that load, fail and end ---

TEST_F(OffsetsTest, R34_ALoadingCoordinatorRefusesAllRequests) {
  EXPECT_EQ(CommitAlone(0, 42), v1::NONE);
  harness.hold_commits = true;
  harness.FailOver();
  EXPECT_FALSE(harness.coordinator->IsServing());
  EXPECT_EQ(StatusOf(harness.Fetch("g", {harness.P("t", 0)})), v1::COORDINATOR_LOAD_IN_PROGRESS);
  EXPECT_EQ(CommitAlone(0, 43), v1::COORDINATOR_LOAD_IN_PROGRESS);
  TestMember a(harness, "g");
  a.Connect();
  EXPECT_EQ(harness.EndOf(a.stream()), v1::COORDINATOR_LOAD_IN_PROGRESS);
  // The coordinator does not serve before the high watermark has reached the start of its leader
  // epoch.
  harness.Commit(harness.log().size() - 1);
  EXPECT_FALSE(harness.coordinator->IsServing());
  harness.Commit();
  EXPECT_TRUE(harness.coordinator->IsServing());
  EXPECT_EQ(Read(0), 42);
}

TEST_F(OffsetsTest, ACoordinatorThatCannotLoadReportsTheReason) {
  GroupCoordinator coordinator(CoordinatorConfig(), Random(1));
  coordinator.LoadFailed(MakeError(v1::UNSUPPORTED_VERSION, "at offset 7"));
  v1::FetchOffsetsRequest request;
  request.set_group("g");
  coordinator.FetchOffsets(RequestId(1), request, harness.now);
  const std::vector<Action> actions = coordinator.TakeActions();
  ASSERT_EQ(actions.size(), 1u);
  const auto& reply = std::get<Reply>(actions[0]);
  EXPECT_EQ(ErrorCodeOf(reply.status), v1::UNSUPPORTED_VERSION);
  EXPECT_EQ(reply.status.message(), "at offset 7");
  coordinator.Load(GroupImage(), Offset(0), harness.now);
  EXPECT_TRUE(coordinator.IsServing()) << "a later attempt has succeeded";
}

TEST_F(OffsetsTest, ADeposedCoordinatorAnswersAllWaitingRequests) {
  TestMember a(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  harness.hold_commits = true;
  harness.hold_rounds = true;
  const RequestId commit = harness.Commit("g", a.id(), a.epoch(), harness.P("t", 0), 7);
  const RequestId read = harness.Fetch("g", {harness.P("t", 0)});
  TestMember b(harness, "g");
  b.Connect();
  v1::NodeHint hint;
  hint.set_node_id(3);
  harness.coordinator->Resign(hint);
  harness.Run();
  EXPECT_EQ(StatusOf(commit), v1::LEADER_CHANGED_AFTER_APPEND);
  EXPECT_EQ(StatusOf(read), v1::NOT_COORDINATOR);
  EXPECT_EQ(ErrorFromStatus(harness.ReplyTo(read)->status).hint().node_id(), 3);
  EXPECT_EQ(harness.EndOf(a.stream()), v1::NOT_COORDINATOR);
  EXPECT_EQ(harness.EndOf(b.stream()), v1::NOT_COORDINATOR);
  EXPECT_EQ(StatusOf(harness.Fetch("g")), v1::NOT_COORDINATOR);
  EXPECT_EQ(CommitAlone(0, 8), v1::NOT_COORDINATOR);
  // The coordinator appends nothing more.
  const size_t batches = harness.log().size();
  harness.Wait(Duration::Seconds(100));
  EXPECT_EQ(harness.log().size(), batches);
}

TEST_F(OffsetsTest, ANewCoordinatorGivesEachMemberAFullSession) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  b.Connect();
  a.ApplyAssignment();
  b.ApplyAssignment();
  harness.Wait(Duration::Seconds(9));
  harness.FailOver();
  harness.Wait(Duration::Seconds(9));
  a.Connect();
  EXPECT_EQ(a.assigned(), a.owned());
  EXPECT_EQ(harness.coordinator->committed().Find("g")->members.size(), 2u);
  harness.Wait(Duration::Seconds(1));
  EXPECT_EQ(harness.coordinator->committed().Find("g")->members.size(), 1u);
  a.Read();
  EXPECT_EQ(a.assigned().size(), 4u);
}

// R35: rebalance during a failover.
TEST_F(OffsetsTest, R35_ARebalanceContinuesAfterAFailover) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  b.Connect();
  const int32_t epoch = a.epoch();
  harness.FailOver();
  a.Connect();
  b.Connect();
  EXPECT_GE(a.epoch(), epoch);
  a.ApplyAssignment();
  b.ApplyAssignment();
  EXPECT_EQ(a.owned().size(), 2u);
  EXPECT_EQ(b.owned().size(), 2u);
  EXPECT_TRUE(harness.coordinator->committed().Find("g")->IsStable());
}

TEST_F(OffsetsTest, AFailedAppendChangesNothing) {
  TestMember a(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  const GroupImage before = harness.coordinator->committed();
  harness.fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "too few");
  const RequestId commit = harness.Commit("g", a.id(), a.epoch(), harness.P("t", 0), 7);
  EXPECT_EQ(StatusOf(commit), v1::NOT_ENOUGH_REPLICAS);
  TestMember b(harness, "g");
  b.Connect();
  EXPECT_EQ(harness.EndOf(b.stream()), v1::NOT_ENOUGH_REPLICAS);
  // A topic gets more partitions, and that cannot be appended either.
  harness.SetTopic("t", 5);
  // The session of a silent member ends. The removal cannot be appended, so the member gets a new
  // session.
  harness.Wait(Duration::Seconds(10));
  EXPECT_EQ(harness.coordinator->committed(), before);
  EXPECT_EQ(harness.coordinator->speculative(), before);
  harness.fail_appends = absl::OkStatus();
  harness.Wait(Duration::Seconds(1));
  // The coordinator applies the new partitions later.
  EXPECT_EQ(harness.coordinator->committed().FindMember("g", a.id())->target.size(), 5u);
  harness.Wait(Duration::Seconds(9));
  EXPECT_TRUE(harness.coordinator->committed().Find("g")->members.empty());
}

TEST_F(OffsetsTest, AnUnknownOutcomeIsReportedAndMayStillHappen) {
  EXPECT_EQ(CommitAlone(0, 1), v1::NONE);
  harness.hold_commits = true;
  const RequestId slow = harness.Commit("g", "", -1, harness.P("t", 0), 2);
  harness.Wait(Duration::Seconds(10));
  EXPECT_EQ(StatusOf(slow), v1::REQUEST_TIMED_OUT);
  const RequestId shaky = harness.Commit("g", "", -1, harness.P("t", 0), 3);
  harness.coordinator->OutcomeUnknown(
      MakeError(v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND, "the ISR shrank"));
  harness.Run();
  EXPECT_EQ(StatusOf(shaky), v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  EXPECT_EQ(Read(0), 1);
  harness.Commit();
  EXPECT_EQ(Read(0), 3);
}

TEST_F(OffsetsTest, GroupsAreListedAndDescribed) {
  TestMember a(harness, "g"), b(harness, "g");
  a.Connect();
  a.ApplyAssignment();
  EXPECT_EQ(a.Commit(harness.P("t", 0), 7), v1::NONE);
  b.Connect();
  const RequestId list = harness.NewRequest();
  harness.coordinator->ListGroups(list, {});
  harness.Run();
  const auto& groups = std::get<v1::ListGroupsResponse>(harness.ReplyTo(list)->response);
  ASSERT_EQ(groups.groups_size(), 1);
  EXPECT_EQ(groups.groups(0).state(), "reconciling");
  EXPECT_EQ(groups.groups(0).members(), 2);
  EXPECT_EQ(groups.groups(0).offsets_size(), 0);
  v1::ListGroupsRequest with_offsets;
  with_offsets.set_with_offsets(true);
  const RequestId offsets = harness.NewRequest();
  harness.coordinator->ListGroups(offsets, with_offsets);
  harness.Run();
  const auto& listed = std::get<v1::ListGroupsResponse>(harness.ReplyTo(offsets)->response);
  ASSERT_EQ(listed.groups(0).offsets_size(), 1);
  EXPECT_EQ(listed.groups(0).offsets(0).topic(), "t");
  EXPECT_EQ(listed.groups(0).offsets(0).partition(), 0);
  EXPECT_EQ(listed.groups(0).offsets(0).offset(), 7);
  v1::DescribeGroupsRequest ask;
  ask.add_groups("g");
  ask.add_groups("none");
  const RequestId describe = harness.NewRequest();
  harness.coordinator->DescribeGroups(describe, ask, harness.now);
  harness.Run();
  const auto& found = std::get<v1::DescribeGroupsResponse>(harness.ReplyTo(describe)->response);
  EXPECT_EQ(found.groups(0).epoch(), 2);
  EXPECT_EQ(found.groups(0).coordinator(), 1);
  ASSERT_EQ(found.groups(0).members_size(), 2);
  int revoking = 0;
  for (const auto& member : found.groups(0).members()) {
    for (const auto& topic : member.revoking()) revoking += topic.partitions_size();
  }
  EXPECT_EQ(revoking, 2);
  EXPECT_EQ(found.groups(0).offsets(0).offset(), 7);
  EXPECT_EQ(found.groups(1).error().code(), v1::GROUP_ID_NOT_FOUND);
}

TEST(OffsetsBoundsTest, TheNumberOfWaitingCallsIsLimited) {
  CoordinatorConfig config;
  config.max_waiting_requests = 2;
  CoordinatorHarness harness(config);
  harness.SetTopic("t", 1);
  harness.hold_rounds = true;
  const RequestId first = harness.Fetch("g");
  harness.Fetch("g");
  const RequestId third = harness.Fetch("g");
  EXPECT_EQ(ErrorCodeOf(harness.ReplyTo(third)->status), v1::OVERLOADED);
  harness.Confirm();
  EXPECT_NE(harness.ReplyTo(first), nullptr);
}

TEST(OffsetsRetentionTest, AShortRetentionCountsFromTheLastCommitWithoutMembers) {
  CoordinatorHarness harness({.offsets_retention = Duration::Seconds(60)});
  harness.SetTopic("t", 1);
  harness.Commit("g", "", -1, harness.P("t", 0), 1);
  harness.Wait(Duration::Seconds(59));
  harness.Commit("g", "", -1, harness.P("t", 0), 2);
  harness.Wait(Duration::Seconds(1));
  EXPECT_EQ(harness.Fetched(harness.Fetch("g")), 2);
  harness.Wait(Duration::Seconds(60));
  EXPECT_EQ(harness.Fetched(harness.Fetch("g")), std::nullopt);
}

TEST_F(OffsetsTest, AnAbsentLeaderEpochIsNotEpochZero) {
  v1::CommitOffsetsRequest commit;
  commit.set_group("g");
  commit.set_member_epoch(-1);
  commit.add_offsets()->set_topic("t");
  for (const int expected : {-1, 0}) {
    harness.coordinator->part<OffsetCommitHandler>().CommitOffsets(harness.NewRequest(), commit,
                                                                   harness.now);
    harness.Run();
    const auto& fetched =
        std::get<v1::FetchOffsetsResponse>(harness.ReplyTo(harness.Fetch("g"))->response);
    EXPECT_TRUE(fetched.offsets(0).has_leader_epoch());
    EXPECT_EQ(fetched.offsets(0).leader_epoch(), expected);
    commit.mutable_offsets(0)->set_leader_epoch(0);
  }
}

TEST_F(OffsetsTest, AnOldEpochOfAKafkaClientStaysOnlyIfRecordsWereLostSince) {
  harness.coordinator->part<TopicView>().SetCleanEpochs([](const PartitionId&) {
    return TopicView::CleanEpochs{.first = LeaderEpoch(2), .current = LeaderEpoch(7)};
  });
  const auto stored_for = [this](int32_t epoch, bool is_from_kafka = true) {
    v1::CommitOffsetsRequest commit;
    commit.set_group("g");
    commit.set_member_epoch(-1);
    commit.set_kafka_rules(is_from_kafka);
    commit.add_offsets()->set_topic("t");
    commit.mutable_offsets(0)->set_leader_epoch(epoch);
    harness.coordinator->part<OffsetCommitHandler>().CommitOffsets(harness.NewRequest(), commit,
                                                                   harness.now);
    harness.Run();
    return std::get<v1::FetchOffsetsResponse>(harness.ReplyTo(harness.Fetch("g"))->response)
        .offsets(0)
        .leader_epoch();
  };
  EXPECT_EQ(stored_for(2), 7);
  EXPECT_EQ(stored_for(1), 1) << "the next consumer must notice the unclean election";
  EXPECT_EQ(stored_for(-1), -1);
  EXPECT_EQ(stored_for(8), 8);
  EXPECT_EQ(stored_for(2, /*is_from_kafka=*/false), 2);
  harness.restored_end = RestoredEnd{LeaderEpoch(5), Offset(100)};
  EXPECT_EQ(stored_for(4), 4) << "the next consumer must notice the restore";
  EXPECT_EQ(stored_for(5), 7);
}

TEST_F(OffsetsTest, TheAmbiguousEpochOfAnOldVersionStaysAbsent) {
  StoredOffset old;
  old.leader_epoch.reset();
  const PartitionId id = harness.P("t", 0);
  const StoredOffset loaded = ParseOffsetValue(*RecordOfOffset("g", id, old).value).value();
  EXPECT_FALSE(OffsetToProto(TopicView(), id, &loaded).has_leader_epoch());
}

}  // namespace
}  // namespace conclave::group
