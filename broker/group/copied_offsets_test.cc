#include "broker/group/copied_offsets.h"

#include <cstdint>
#include <optional>

#include "broker/group/coordinator_harness.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/link_state.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/internal/link_updates.pb.h"
#include "gmock/gmock.h"

namespace conclave::group {
namespace {

class CopiedOffsetsTest : public testing::Test {
 protected:
  CopiedOffsetsTest() {
    harness_.before_load = [this] { harness_.coordinator->part<TopicView>().SetLinks(links_); };
    harness_.FailOver();
    Link(1);
  }

  void Link(uint64_t link, bool is_promoted = false) {
    v1::LinkedTopicRecord record;
    record.set_link_id(link_ = link);
    record.set_is_promoted(is_promoted);
    links_.SetTopic(topic_, record);
  }
  // Returns the offset that the group has afterwards.
  std::optional<int64_t> Copy(int64_t offset, int64_t previous) {
    v1::CopyOffsetsRequest request;
    request.set_group("g");
    request.set_link_id(link_);
    auto& copied = *request.add_offsets();
    copied.set_topic_id(topic_.ToBytes());
    copied.set_offset(offset);
    copied.set_previous(previous);
    copied.set_leader_epoch(3);
    copied.set_metadata(metadata_);
    harness_.coordinator->CopyOffsets(++request_, request, harness_.now);
    harness_.Run();
    return harness_.Fetched(harness_.Fetch("g", {harness_.P("t", 0)}));
  }

  LinkState links_;
  CoordinatorHarness harness_;
  const TopicId topic_ = harness_.SetTopic("t", 1);
  uint64_t link_ = 0;
  std::string metadata_;
  RequestId request_{1000};
};

TEST_F(CopiedOffsetsTest, ALateRequestCannotUndoANewerOne) {
  EXPECT_EQ(Copy(10, 0), 10);
  EXPECT_EQ(Copy(7, 0), 10);
  EXPECT_EQ(Copy(7, 10), 7);
  Link(1, /*is_promoted=*/true);
  EXPECT_EQ(Copy(20, 7), 7);
}

TEST_F(CopiedOffsetsTest, OnlyALaterLinkReplacesTheCommitOfAClient) {
  harness_.Commit("g", "", -1, harness_.P("t", 0), 5);
  harness_.FailOver();
  EXPECT_EQ(Copy(10, 5), 5);
  Link(2);
  EXPECT_EQ(Copy(10, 5), 10);
}

TEST_F(CopiedOffsetsTest, ARewindLowersOnlyEarlierCommits) {
  const PartitionId id = harness_.P("t", 0);
  const auto rewind = [&](int64_t offset, int32_t epoch) {
    v1::LinkedPartitionRecord record;
    record.set_begin_offset(3);
    record.mutable_rewind()->set_offset(offset);
    record.mutable_rewind()->set_leader_epoch(epoch);
    links_.SetPartition(id, record);
  };
  harness_.Commit("g", "", -1, id, 20);
  rewind(10, 1);
  harness_.SetTopic("t", 1);
  EXPECT_EQ(Copy(30, 0), 10);
  harness_.Commit("g", "", -1, id, 15);
  harness_.FailOver();
  EXPECT_EQ(Copy(30, 0), 15);
  rewind(0, 2);
  harness_.FailOver();
  EXPECT_EQ(Copy(30, 0), 3);
}

TEST_F(CopiedOffsetsTest, ARewindDropsTheProgressInTheMetadata) {
  const PartitionId id = harness_.P("t", 0);
  const auto stored = [&] {
    return harness_.coordinator->speculative().Find("g")->offsets.at(id).metadata;
  };
  metadata_ = "handled 12-15";
  ASSERT_EQ(Copy(5, 0), 5);
  ASSERT_EQ(stored(), metadata_);
  v1::LinkedPartitionRecord record;
  record.mutable_rewind()->set_offset(10);
  record.mutable_rewind()->set_leader_epoch(4);
  links_.SetPartition(id, record);
  harness_.FailOver();
  EXPECT_EQ(stored(), "");
}

TEST_F(CopiedOffsetsTest, AGroupOfAPromotedTopicBelongsToThisCluster) {
  for (const bool is_promoted : {false, true}) {
    Link(1, is_promoted);
    Copy(5, 0);
    EXPECT_EQ(
        std::get<v1::CopyOffsetsResponse>(harness_.ReplyTo(request_)->response).has_other_topics(),
        is_promoted);
  }
}

TEST_F(CopiedOffsetsTest, StoresTheLeaderEpochOfTheCopy) {
  Copy(10, 0);
  const Reply* reply = harness_.ReplyTo(harness_.Fetch("g", {harness_.P("t", 0)}));
  EXPECT_EQ(std::get<v1::FetchOffsetsResponse>(reply->response).offsets(0).leader_epoch(), 3);
}

TEST_F(CopiedOffsetsTest, ARewindKeepsTheLeaderEpochExceptAtTheLogStart) {
  const PartitionId id = harness_.P("t", 0);
  harness_.Commit("g", "", -1, id, 20);
  for (const int32_t epoch : {7, 8}) {
    v1::LinkedPartitionRecord record;
    record.set_begin_offset(3);
    record.mutable_rewind()->set_offset(epoch == 7 ? 10 : 0);
    record.mutable_rewind()->set_leader_epoch(epoch);
    links_.SetPartition(id, record);
    harness_.FailOver();
    const StoredOffset& stored = harness_.coordinator->committed().Find("g")->offsets.at(id);
    EXPECT_EQ(stored.offset, Offset(epoch == 7 ? 10 : 3));
    EXPECT_EQ(stored.leader_epoch, LeaderEpoch(epoch == 7 ? 4 : 8));
  }
}

}  // namespace
}  // namespace conclave::group
