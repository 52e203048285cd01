// Tests the deletion and the expiry of offsets of topics that a group does not read any more.
#include <gtest/gtest.h>

#include "broker/group/coordinator_harness.h"

namespace conclave::group {
namespace {

class UnreadOffsetsTest : public ::testing::Test {
 protected:
  UnreadOffsetsTest() {
    harness.SetTopic("t", 1);
    harness.SetTopic("old", 2);
    member.session_timeout_ms = 30 * 60 * 1000;
    member.topics = {"t", "old"};
    member.Connect();
    member.ApplyAssignment();
    EXPECT_EQ(member.Commit(harness.P("t", 0), 1), v1::NONE);
    EXPECT_EQ(member.Commit(harness.P("old", 0), 2), v1::NONE);
    EXPECT_EQ(member.Commit(harness.P("old", 1), 3), v1::NONE);
  }

  void Subscribe(std::vector<std::string> topics) {
    member.Subscribe(std::move(topics));
    member.ApplyAssignment();
  }
  std::optional<int64_t> Read(const std::string& topic, int32_t partition) {
    return harness.Fetched(harness.Fetch("g", {harness.P(topic, partition)}));
  }
  v1::ErrorCode Delete(const std::vector<std::string>& topics,
                       const std::vector<int32_t>& partitions = {}) {
    v1::DeleteOffsetsRequest asked;
    asked.set_group("g");
    for (const std::string& name : topics) {
      v1::GroupTopicPartitions& topic = *asked.add_topics();
      topic.set_topic(name);
      topic.mutable_partitions()->Add(partitions.begin(), partitions.end());
    }
    const RequestId request = harness.NewRequest();
    harness.coordinator->part<GroupCleaner>().DeleteOffsets(request, asked, harness.now);
    harness.Run();
    return ErrorCodeOf(harness.ReplyTo(request)->status);
  }
  void WaitDays(int days) {
    for (int step = 0; step < days * 24 * 4; ++step) {
      harness.Wait(Duration::Seconds(15 * 60));
      member.Heartbeat();
    }
  }

  CoordinatorHarness harness;
  TestMember member{harness, "g"};
};

TEST_F(UnreadOffsetsTest, DeletesOnlyOffsetsOfTopicsThatNoMemberReads) {
  EXPECT_EQ(Delete({"old"}), v1::NON_EMPTY_GROUP);
  Subscribe({"t"});
  EXPECT_EQ(Delete({"old", "t"}), v1::NON_EMPTY_GROUP);
  EXPECT_EQ(Delete({""}), v1::INVALID_REQUEST);
  EXPECT_EQ(Delete({"old"}, {1}), v1::NONE);
  EXPECT_EQ(Read("old", 0), 2);
  EXPECT_EQ(Read("old", 1), std::nullopt);
  EXPECT_EQ(Delete({"old"}), v1::NONE);
  harness.FailOver();
  EXPECT_EQ(Read("old", 0), std::nullopt);
  EXPECT_EQ(Read("t", 0), 1);
}

TEST_F(UnreadOffsetsTest, TheRetentionBeginsWithTheEndOfTheSubscriptionAndSurvivesAFailover) {
  WaitDays(8);
  Subscribe({"t"});
  WaitDays(6);
  EXPECT_EQ(Read("old", 0), 2);
  harness.FailOver();
  member.Connect();
  WaitDays(2);
  EXPECT_EQ(Read("old", 0), std::nullopt);
  EXPECT_EQ(Read("t", 0), 1);
}

TEST_F(UnreadOffsetsTest, ACommitToTheEmptyGroupRenewsUnreadOffsetsToo) {
  Subscribe({"t"});
  WaitDays(6);
  member.Leave();
  EXPECT_EQ(harness.CommitResult(harness.Commit("g", "", -1, harness.P("t", 0), 5)), v1::NONE);
  harness.Wait(Duration::Seconds(2 * 24 * 3600));
  TestMember next{harness, "g", "next"};
  next.topics = {"t"};
  next.Connect();
  EXPECT_EQ(Read("old", 0), 2);
  EXPECT_EQ(Read("t", 0), 5);
}

TEST_F(UnreadOffsetsTest, TheOffsetsOfADeletedTopicWaitForItsUndelete) {
  const TopicId old = harness.P("old", 0).topic;
  bool is_deleted = true;
  harness.coordinator->part<TopicView>().SetIsDeleted(
      [&](TopicId id) { return is_deleted && id == old; });
  Subscribe({"t"});
  WaitDays(8);
  is_deleted = false;
  EXPECT_EQ(Read("old", 0), 2);
}

TEST_F(UnreadOffsetsTest, AReaderBetweenTwoChecksEndsTheRetention) {
  Subscribe({"t"});
  WaitDays(6);
  Subscribe({"t", "old"});
  EXPECT_EQ(Read("old", 0), 2);
  Subscribe({"t"});
  WaitDays(6);
  EXPECT_EQ(Read("old", 0), 2);
}

TEST_F(UnreadOffsetsTest, ANewSubscriptionEndsTheRetention) {
  Subscribe({"t"});
  WaitDays(6);
  Subscribe({"t", "old"});
  WaitDays(1);
  Subscribe({"t"});
  WaitDays(6);
  EXPECT_EQ(Read("old", 0), 2);
}

}  // namespace
}  // namespace conclave::group
