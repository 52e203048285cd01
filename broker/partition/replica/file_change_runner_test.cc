#include "broker/partition/replica/file_change_runner.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {

namespace {

class FileChangeRunnerTest : public testing::Test {
 protected:
  FileChangeRunnerTest() {
    world_.AppendCommitted(replica_, 5);
    world_.changes.SetOnTruncated(
        [this](const PartitionId&, const absl::Status& result) { truncations_.push_back(result); });
  }

  void Run(Duration duration = Duration::Milliseconds(1)) {
    if (Replica* replica = world_.partitions.FindReplica(PartitionWorld::Id(0)))
      world_.pending.Add(*replica);
    world_.RunFor(duration);
  }
  // Returns true if the batch waits for the log.
  bool AppendLater(const Buffer& batch, std::function<void(const absl::Status&)> done) {
    return replica_.appender().AppendAndAwait(
        log_testing::HeaderOf(batch), v1::ACKS_NONE,
        [batch](const Replica&) { return PreparedAppend(batch); },
        [done](const absl::StatusOr<AppendedBatch>& result) { done(result.status()); }, nullptr);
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

TEST_F(FileChangeRunnerTest, AFollowerCountsNothingAsDurableBeforeTheSyncAfterItsTruncation) {
  world_.files.Pause();
  DivergeAt(3);
  EXPECT_TRUE(replica_.is_truncating());
  EXPECT_FALSE(replica_.syncs().NeedsSync());
  EXPECT_FALSE(replica_.follower()->TakeAck());
  world_.files.Resume();
  Run();
  EXPECT_EQ(truncations_, std::vector{absl::OkStatus()});
  EXPECT_EQ(replica_.high_watermark(), Offset(3));
  EXPECT_EQ(replica_.follower()->Begin().log, (replication::LogPosition{Offset(3), Offset(0)}));
  world_.Sync(replica_);
  EXPECT_EQ(replica_.follower()->Begin().log, (replication::LogPosition{Offset(3), Offset(3)}));
}

TEST_F(FileChangeRunnerTest, AReplicaMayBeRemovedWhileItsChangeRuns) {
  world_.files.Pause();
  DivergeAt(3);
  world_.partitions.Erase(PartitionWorld::Id(0));
  world_.files.Resume();
  Run();
  EXPECT_TRUE(truncations_.empty());
  EXPECT_TRUE(world_.file_work.IsIdle());
}

TEST_F(FileChangeRunnerTest, AFailedSyncOfATruncationEndsTheBroker) {
  // These records are not committed, so nothing is set aside.
  const Buffer batch = log_testing::MakeBatch({});
  ASSERT_TRUE(replica_.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  world_.fs->FailSync(1);
  DivergeAt(5);
  EXPECT_EQ(ErrorCodeOf(world_.fatal), v1::STORAGE_ERROR);
  EXPECT_TRUE(truncations_.empty());
}

TEST_F(FileChangeRunnerTest, ADeletionOfRecordsGetsTheErrorOfTheDiskAndIsNotRepeated) {
  absl::Status result;
  world_.fs->SetOpenFilesMax(0);
  replica_.requests().RemoveRecords(Offset(2),
                                    [&result](const absl::Status& status) { result = status; });
  Run();
  EXPECT_EQ(ErrorCodeOf(result), v1::OUT_OF_RESOURCES);
  world_.fs->SetOpenFilesMax(100);
  Run(Duration::Seconds(2));
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(0));
}

TEST_F(FileChangeRunnerTest, AFollowerRepeatsAFailedDeletionAfterAPause) {
  replica_.Follow(BrokerId(2), LeaderEpoch(2));
  world_.fs->SetOpenFilesMax(0);
  replica_.follower()->OnData(replica_.follower()->Begin().session, LeaderEpoch(2),
                              {Buffer(), Offset(5), Offset(2)});
  Run();
  world_.fs->SetOpenFilesMax(100);
  Run(kDiskRetryDelay);
  EXPECT_EQ(replica_.log().log_start(), Offset(0));
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
}

TEST_F(FileChangeRunnerTest, AppendsThatKeepFailingDoNotPostponeADeletion) {
  SetTopicConfig(replica_, ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
  // The name of the next segment is taken.
  ASSERT_TRUE(world_.fs->CreateDirectory(log::SegmentPath("data/t-0", Offset(5), ".log")).ok());
  const Buffer batch = log_testing::MakeBatch({.value_bytes = 900});
  int attempts = 0;
  std::function<void(const absl::Status&)> append = [&](const absl::Status&) {
    if (++attempts == 3) replica_.requests().RemoveRecords(Offset(2), [](const absl::Status&) {});
    if (replica_.log().log_start() == Offset(2) || attempts == 100) return;
    ASSERT_TRUE(AppendLater(batch, append));
  };
  append(absl::OkStatus());
  Run();
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
  EXPECT_LT(attempts, 10);
}

TEST_F(FileChangeRunnerTest, TheDiskHangsIfAppendsWaitTooLongForASegment) {
  SetTopicConfig(replica_, ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
  const Buffer batch = log_testing::MakeBatch({.value_bytes = 900});
  ASSERT_TRUE(AppendLater(batch, [](const absl::Status&) {}));
  world_.files.Pause();
  Run(DiskHangDetector::kHang + Duration::Seconds(1));
  EXPECT_TRUE(world_.disk_watch.HangsNow(world_.clock.Now()));
  world_.files.Resume();
  Run();
  EXPECT_FALSE(world_.disk_watch.HangsNow(world_.clock.Now()));
}

}  // namespace

}  // namespace conclave::broker
