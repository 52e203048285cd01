#include "broker/server/bucket/restore_cut.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "broker/bucket/cut_objects.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/network/bucket/testing/bucket_world.h"
#include "conclave/internal/bucket_peer.pb.h"

namespace conclave::broker {
namespace {

// The bucket has the offsets 10 to 100 of "t-0".
class RestoreCutTest : public testing::Test {
 protected:
  void Store(v1::BackupCut cut, int owner = 1) {
    ASSERT_EQ(
        world_.Wait(bucket::StoreCut(world_.client, bucket::OwnerNumber(owner), cut, world_.random))
            .status(),
        absl::OkStatus());
  }

  void StoreOffset(int64_t offset, int64_t end) {
    v1::GroupPositions::Position position;
    position.set_offset(offset);
    StorePosition(position, end, /*epoch=*/3);
  }

  void StorePosition(const v1::GroupPositions::Position& position, int64_t end, int32_t epoch) {
    v1::BackupCut cut;
    v1::BackupCut::Topic& topic = *cut.add_topics();
    topic.set_topic_id(id_);
    topic.add_ends(end);
    topic.add_leader_epochs(epoch);
    *topic.add_groups()->add_positions() = position;
    Store(cut);
  }

  void AddEpoch(int32_t epoch, int64_t start) {
    v1::TierEpoch& added = *pointer_.add_recent_epochs();
    added.set_epoch(epoch);
    added.set_start(start);
  }

  const v1::GroupPositions::Position& restored_position() const {
    return request_.cut().topics(0).groups(0).positions(0);
  }

  // Returns the highest offset that the group may have.
  int64_t Restore(int64_t end = 100) {
    request_ = {};
    response_ = {};
    request_.mutable_backup()->add_topics()->mutable_topic()->set_topic_id(id_);
    response_.add_topics()->set_name("t");
    request_.add_tiers()->set_topic_id(id_);
    *request_.mutable_tiers(0)->mutable_pointer() = pointer_;
    v1::RestoredPartition& partition = *response_.mutable_topics(0)->add_partitions();
    partition.set_log_start_offset(10);
    partition.set_log_end_offset(end);
    EXPECT_EQ(world_.Wait(ChooseRestoreCut(world_.client, bucket::OwnerNumber(2), choice_, request_,
                                           response_)),
              absl::OkStatus());
    const auto& topic = request_.cut().topics(0);
    return topic.groups().empty() ? topic.starts(0) : topic.groups(0).positions(0).offset();
  }

  const std::string id_ = TopicId::FromRandom(1, 2).ToBytes();
  bucket::BucketWorld world_;
  v1::CutChoice choice_;
  v1::TierPointer pointer_;
  v1::ReportBucketRequest request_;
  v1::SetBucketResponse response_;
};

TEST_F(RestoreCutTest, AGroupGoesBackToATruncationAfterTheCut) {
  StoreOffset(80, 90);
  v1::TierEpoch& later = *pointer_.add_recent_epochs();
  later.set_epoch(4);
  later.set_start(90);
  EXPECT_EQ(Restore(), 80);
  later.set_start(50);
  EXPECT_EQ(Restore(), 50);
}

TEST_F(RestoreCutTest, AStoppedGroupGoesBackToATruncationLongBeforeTheCut) {
  for (int32_t epoch = 2; epoch <= 30; ++epoch) AddEpoch(epoch, 20 + epoch);
  v1::GroupPositions::Position position;
  position.set_offset(80);
  position.set_leader_epoch(1);
  StorePosition(position, 90, /*epoch=*/30);
  EXPECT_EQ(Restore(), 22);
  EXPECT_EQ(restored_position().leader_epoch(), 1);
  ASSERT_EQ(request_.tiers(0).pointer().recent_epochs_size(), 16);
  EXPECT_EQ(request_.tiers(0).pointer().recent_epochs(15).epoch(), 30);
  position.set_leader_epoch(30);
  StorePosition(position, 90, /*epoch=*/30);
  EXPECT_EQ(Restore(), 80);
}

TEST_F(RestoreCutTest, AQueueKeepsItsFinishedJobsOnlyIfTheLogStillHasThem) {
  AddEpoch(2, 50);
  v1::GroupPositions::Position position;
  position.set_offset(20);
  position.set_leader_epoch(1);
  position.set_progress_checksum(7);
  for (const int64_t end : {50, 51}) {
    position.set_end_offset(end);
    StorePosition(position, 90, /*epoch=*/2);
    EXPECT_EQ(Restore(), 20);
    EXPECT_EQ(restored_position().has_progress_checksum(), end == 50);
  }
}

TEST_F(RestoreCutTest, AnEpochThatEndsBelowTheLogStartIsDropped) {
  AddEpoch(2, 5);
  v1::GroupPositions::Position position;
  position.set_offset(80);
  position.set_leader_epoch(1);
  StorePosition(position, 90, /*epoch=*/2);
  EXPECT_EQ(Restore(), 10);
  EXPECT_FALSE(restored_position().has_leader_epoch());
}

TEST_F(RestoreCutTest, TakesTheNewestCutThatTheRecordsHaveReached) {
  StoreOffset(30, 100);
  StoreOffset(60, 101);
  choice_.set_may_rewind_groups(true);
  EXPECT_EQ(Restore(99), 10);
  EXPECT_EQ(ErrorCodeOf(world_.Wait(
                ChooseRestoreCut(world_.client, bucket::OwnerNumber(1), {}, request_, response_))),
            v1::POLICY_VIOLATION);
  EXPECT_EQ(Restore(), 30);
  EXPECT_EQ(response_.cut().held_back_by(), "t-0");
  choice_.add_excluded("t");
  EXPECT_EQ(Restore(), 60);
  choice_.set_uses_newest_offsets(true);
  EXPECT_EQ(Restore(), 100);
}

TEST_F(RestoreCutTest, NewRecordsDoNotCompleteACutOfTheLostCluster) {
  StoreOffset(30, 100);
  StoreOffset(60, 101);
  Restore();
  Store(FirstCutOfNewOwner(request_.cut()), 2);
  EXPECT_EQ(Restore(500), 30);
}

TEST_F(RestoreCutTest, ReportsGapsAndMissingCuts) {
  EXPECT_EQ(Restore(), 10);
  response_.mutable_topics(0)->set_name("__consumer_offsets");
  EXPECT_FALSE(
      world_.Wait(ChooseRestoreCut(world_.client, bucket::OwnerNumber(1), {}, request_, response_))
          .ok());
  StoreOffset(60, 101);
  choice_.set_may_rewind_groups(true);
  Restore();
  EXPECT_EQ(response_.cut().gaps_size(), 1);
  StoreOffset(5, 50);
  EXPECT_EQ(Restore(), 10);
  EXPECT_EQ(response_.cut().gaps_size(), 1);
}

TEST_F(RestoreCutTest, NamesAGroupThatIsNeitherInTheCutNorInTheOffsetsTopic) {
  Store(v1::BackupCut());
  StoreOffset(30, 101);
  for (const int64_t end : {0, 1}) {
    Restore();
    request_.mutable_backup()->add_topics()->mutable_topic()->set_topic_id(
        TopicId::FromRandom(3, 4).ToBytes());
    v1::RestoredTopic& offsets = *response_.add_topics();
    offsets.set_name("__consumer_offsets");
    offsets.add_partitions()->set_log_end_offset(end);
    ASSERT_EQ(world_.Wait(ChooseRestoreCut(world_.client, bucket::OwnerNumber(2), choice_, request_,
                                           response_)),
              absl::OkStatus());
    EXPECT_EQ(response_.cut().risks_size(), end == 0 ? 1 : 0);
  }
}

}  // namespace
}  // namespace conclave::broker
