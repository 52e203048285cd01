#include "broker/group/share/truncated_progress.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "absl/status/status.h"
#include "broker/group/group_positions.h"
#include "broker/group/share/share_harness.h"
#include "broker/group/truncations.h"
#include "broker/share/progress.h"
#include "common/base/error/error.h"
#include "common/data/metadata/link_state.h"

namespace conclave::group {
namespace {

class TruncatedProgressTest : public ShareHarness {
 protected:
  TruncatedProgressTest() {
    Reset(0);
    Claim(3);
    Store(1, 2000, {{0, {Range(5, 20)}}, {1, {Range(1030, 1031)}}});
  }
};

TEST_F(TruncatedProgressTest, ARestoreCutsTheProgressOnceEvenIfTheFirstWriteFails) {
  restored_end = RestoredEnd{LeaderEpoch(100), Offset(10)};
  fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  FailOver();
  fail_appends = absl::OkStatus();
  EXPECT_EQ(Claim(0).progress().end().offset(), 10);
  EXPECT_EQ(Progress().pages, (share::Pages{{0, {Range(5, 10)}}}));
  EXPECT_EQ(Progress().end.epoch, LeaderEpoch(0));
  EXPECT_EQ(Store(1, 50), v1::NONE);
  FailOver();
  EXPECT_EQ(Progress().end.offset, Offset(50));
}

TEST_F(TruncatedProgressTest, ARewindCutsOnlyTheProgressOfEarlierLeaders) {
  LinkState links;
  coordinator->part<TopicView>().SetLinks(links);
  v1::LinkedTopicRecord topic;
  topic.set_link_id(1);
  links.SetTopic(P("t", 0).topic, topic);
  for (const int32_t epoch : {3, 4}) {
    v1::LinkedPartitionRecord record;
    record.mutable_rewind()->set_offset(10);
    record.mutable_rewind()->set_leader_epoch(epoch);
    links.SetPartition(P("t", 0), record);
    SetTopic("t", 2);
    EXPECT_EQ(Progress().end.offset, Offset(epoch == 3 ? 2000 : 10));
    EXPECT_EQ(Progress().end.epoch, LeaderEpoch(0));
  }
  EXPECT_EQ(Store(2, 2001), v1::FENCED_STATE_EPOCH);
}

TEST_F(TruncatedProgressTest, TheProgressSurvivesADeletionButNoPurge) {
  SetTopic("t", 2, /*incarnation=*/2);
  FailOver();
  EXPECT_EQ(Offsets().partitions_size(), 0);
  SetTopic("t", 2, /*incarnation=*/1);
  EXPECT_EQ(Offsets().partitions(0).start_offset(), 5);
  DeleteTopic("t");
  EXPECT_TRUE(Stored()->partitions.empty());
}

TEST_F(TruncatedProgressTest, APartitionThatARecoveryHasLostStartsAgain) {
  Claim(7, 50, 1);
  SetTopic("t", 1);
  FailOver();
  SetTopic("t", 2);
  EXPECT_EQ(Claim(0, 1, 1).progress().end().offset(), 1);
}

TEST_F(TruncatedProgressTest, OnlyProgressThatHasChangedSinceTheCutGoesBack) {
  const uint32_t checksum = ChecksumOfProgress(Progress());
  restored_end = RestoredEnd{LeaderEpoch(100), Offset(3000), Offset(5), checksum};
  FailOver();
  EXPECT_EQ(Progress().end.offset, Offset(2000));
  restored_end = RestoredEnd{LeaderEpoch(200), Offset(3000), Offset(3), checksum + 1};
  FailOver();
  EXPECT_EQ(Progress().end.offset, Offset(3));
}

TEST_F(TruncatedProgressTest, ACutHasTheEndOfTheProgressAndItsLeaderEpoch) {
  const auto all =
      PositionsOf("g", *coordinator->committed().Find("g"), coordinator->part<TopicView>());
  const auto& position = all.at(P("t", 0).topic).positions(0);
  EXPECT_EQ(position.offset(), 5);
  EXPECT_EQ(position.end_offset(), 2000);
  EXPECT_TRUE(position.has_leader_epoch());
  EXPECT_EQ(position.leader_epoch(), 0);
}

}  // namespace
}  // namespace conclave::group
