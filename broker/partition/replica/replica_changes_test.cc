#include "broker/partition/replica/replica_changes.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {

namespace {

class ReplicaChangesTest : public testing::Test {
 protected:
  ReplicaChangesTest() {
    world_.AppendCommitted(replica_, 5);
    world_.changes.SetOnTruncated(
        [this](const PartitionId&, const absl::Status& result) { truncations_.push_back(result); });
  }

  void Run(Duration duration = Duration::Milliseconds(1)) {
    if (Replica* replica = world_.partitions.FindReplica(PartitionWorld::Id(0)))
      world_.pending.Add(*replica);
    world_.RunFor(duration);
  }
  void DivergeAt(int64_t offset) {
    replica_.Follow(BrokerId(2), LeaderEpoch(2));
    replica_.follower()->OnDivergence(replica_.follower()->Begin().session, LeaderEpoch(2),
                                      {LeaderEpoch(1), Offset(offset)});
    Run();
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  std::vector<absl::Status> truncations_;
};

TEST_F(ReplicaChangesTest, AFollowerCountsNothingAsDurableBeforeTheSyncAfterItsTruncation) {
  world_.files.Pause();
  DivergeAt(3);
  EXPECT_TRUE(replica_.is_truncating());
  EXPECT_FALSE(replica_.NeedsSync());
  EXPECT_FALSE(replica_.follower()->TakeAck());
  world_.files.Resume();
  Run();
  EXPECT_EQ(truncations_, std::vector{absl::OkStatus()});
  EXPECT_EQ(replica_.high_watermark(), Offset(3));
  EXPECT_EQ(replica_.follower()->Begin().log, (replication::LogPosition{Offset(3), Offset(0)}));
  world_.Sync(replica_);
  EXPECT_EQ(replica_.follower()->Begin().log, (replication::LogPosition{Offset(3), Offset(3)}));
}

TEST_F(ReplicaChangesTest, AReplicaMayBeRemovedWhileItsChangeRuns) {
  world_.files.Pause();
  DivergeAt(3);
  world_.partitions.Erase(PartitionWorld::Id(0));
  world_.files.Resume();
  Run();
  EXPECT_TRUE(truncations_.empty());
  EXPECT_TRUE(world_.file_work.IsIdle());
}

TEST_F(ReplicaChangesTest, AFailedSyncOfATruncationEndsTheBroker) {
  // These records are not committed, so nothing is set aside.
  const Buffer batch = log_testing::MakeBatch({});
  ASSERT_TRUE(replica_.Append(batch, log_testing::HeaderOf(batch)).ok());
  world_.fs->FailSync(1);
  DivergeAt(5);
  EXPECT_EQ(ErrorCodeOf(world_.fatal), v1::STORAGE_ERROR);
  EXPECT_TRUE(truncations_.empty());
}

TEST_F(ReplicaChangesTest, ADeletionOfRecordsGetsTheErrorOfTheDiskAndIsNotRepeated) {
  absl::Status result;
  world_.fs->SetOpenFilesMax(0);
  replica_.RemoveRecords(Offset(2), [&result](const absl::Status& status) { result = status; });
  Run();
  EXPECT_EQ(ErrorCodeOf(result), v1::OUT_OF_RESOURCES);
  world_.fs->SetOpenFilesMax(100);
  Run(Duration::Seconds(2));
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(0));
}

TEST_F(ReplicaChangesTest, AFollowerRepeatsAFailedDeletionAfterAPause) {
  replica_.Follow(BrokerId(2), LeaderEpoch(2));
  world_.fs->SetOpenFilesMax(0);
  replica_.follower()->OnData(replica_.follower()->Begin().session, LeaderEpoch(2),
                              {Buffer(), Offset(5), Offset(2)});
  Run();
  world_.fs->SetOpenFilesMax(100);
  Run(SyncSchedule::kRetryDelay);
  EXPECT_EQ(replica_.log().log_start(), Offset(0));
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
}

TEST_F(ReplicaChangesTest, AppendsThatKeepFailingDoNotPostponeADeletion) {
  replica_.SetConfig(ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
  // The name of the next segment is taken.
  ASSERT_TRUE(world_.fs->CreateDirectory(log::SegmentPath("data/t-0", Offset(5), ".log")).ok());
  const Buffer batch = log_testing::MakeBatch({.value_bytes = 900});
  int attempts = 0;
  std::function<void(const absl::Status&)> append = [&](const absl::Status&) {
    if (++attempts == 3) replica_.RemoveRecords(Offset(2), [](const absl::Status&) {});
    if (replica_.log().log_start() == Offset(2) || attempts == 100) return;
    ASSERT_FALSE(replica_.CanAppend(log_testing::HeaderOf(batch), batch.size()));
    replica_.AppendLater(log_testing::HeaderOf(batch), batch.size(), append);
  };
  append(absl::OkStatus());
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
  EXPECT_LT(attempts, 10);
}

TEST_F(ReplicaChangesTest, TheDiskHangsIfAppendsWaitTooLongForASegment) {
  replica_.SetConfig(ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
  const Buffer batch = log_testing::MakeBatch({.value_bytes = 900});
  ASSERT_FALSE(replica_.CanAppend(log_testing::HeaderOf(batch), batch.size()));
  replica_.AppendLater(log_testing::HeaderOf(batch), batch.size(), [](const absl::Status&) {});
  world_.files.Pause();
  Run(DiskWatch::kHang + Duration::Seconds(1));
  EXPECT_TRUE(world_.disk_watch.HangsNow(world_.clock.Now()));
  world_.files.Resume();
  Run();
  EXPECT_FALSE(world_.disk_watch.HangsNow(world_.clock.Now()));
}

}  // namespace

}  // namespace conclave::broker
