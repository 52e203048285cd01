#include "broker/group/share/copied_progress.h"

#include <gtest/gtest.h>

#include "broker/group/share/share_harness.h"
#include "common/data/metadata/link_state.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::group {
namespace {

class CopiedProgressTest : public ShareHarness {
 protected:
  CopiedProgressTest() {
    before_load = [this] { coordinator->part<TopicView>().SetLinks(links_); };
    FailOver();
    Link(1);
  }

  void Link(uint64_t link, bool is_promoted = false) {
    v1::LinkedTopicRecord record;
    record.set_link_id(link_ = link);
    record.set_is_promoted(is_promoted);
    links_.SetTopic(P("t", 0).topic, record);
  }
  // Returns the start offset that the group has afterwards; -1 after an error.
  int64_t Copy(int64_t offset, int64_t previous) {
    v1::CopyOffsetsRequest request;
    request.set_link_id(link_);
    request.set_is_share_group(true);
    auto& copied = *request.add_offsets();
    copied.set_topic_id(P("t", 0).topic.ToBytes());
    copied.set_offset(offset);
    copied.set_previous(previous);
    response_ = Call<v1::CopyOffsetsResponse>(&GroupCoordinator::CopyOffsets, request);
    return code() == v1::NONE ? response_.offsets(0).offset() : -1;
  }

  LinkState links_;
  uint64_t link_ = 0;
  v1::CopyOffsetsResponse response_;
};

TEST_F(CopiedProgressTest, ALateRequestCannotUndoANewerOne) {
  EXPECT_EQ(Copy(10, 0), 10);
  EXPECT_EQ(Copy(7, 0), 10);
  EXPECT_EQ(Copy(7, 10), 7);
  EXPECT_FALSE(response_.has_other_topics());
  Link(1, /*is_promoted=*/true);
  EXPECT_EQ(Copy(20, 7), 7);
  EXPECT_TRUE(response_.has_other_topics());
}

TEST_F(CopiedProgressTest, OnlyALaterLinkReplacesTheWorkOfThisCluster) {
  Copy(3, 0);
  EXPECT_EQ(Claim(1).progress().end().offset(), 3);
  Store(1, 20, {{0, {Range(5, 6)}}});
  FailOver();
  EXPECT_EQ(Copy(10, 5), 5);
  EXPECT_TRUE(response_.offsets(0).has_moved());
  Link(2);
  EXPECT_EQ(Copy(10, 5), 10);
  EXPECT_EQ(Store(2, 21), v1::FENCED_STATE_EPOCH);
  Reset(4);
  EXPECT_EQ(Copy(10, 4), 4);
}

TEST_F(CopiedProgressTest, ChangesNothingWhileTheGroupHasMembers) {
  Copy(3, 0);
  Heartbeat("a", 0);
  EXPECT_EQ(Copy(10, 3), 3);
  EXPECT_TRUE(response_.has_members());
}

TEST_F(CopiedProgressTest, APartitionWithoutACopiedOffsetStartsAtItsFirstRecord) {
  Copy(3, 0);
  EXPECT_TRUE(Claim(1, std::nullopt, /*partition=*/1).is_new_partition());
}

TEST_F(CopiedProgressTest, LeavesAConsumerGroupWithTheSameNameAlone) {
  Commit("g", "", -1, P("t", 0), 1);
  Copy(3, 0);
  EXPECT_EQ(code(), v1::INCONSISTENT_GROUP_PROTOCOL);
}

}  // namespace
}  // namespace conclave::group
