#include "broker/partition/lifecycle/log_recovery.h"

#include <gtest/gtest.h>

#include <limits>
#include <memory>
#include <utility>

#include "broker/log/testing/blocking_changes.h"
#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

class LogRecoveryTest : public testing::Test {
 protected:
  // Creates a disk with two logs of three records each, as a crashed process leaves them.
  static std::unique_ptr<SimFileSystem> CrashedDisk() {
    PartitionWorld world;
    for (const int32_t partition : {0, 1}) world.AppendCommitted(world.Create(partition), 3);
    // The high watermarks are what a checkpoint would have stored.
    EXPECT_TRUE(
        world.directory
            ->WriteHighWatermarks({{{PartitionWorld::Id(0).topic, PartitionIndex(0)}, Offset(3)},
                                   {{PartitionWorld::Id(0).topic, PartitionIndex(1)}, Offset(3)}})
            .ok());
    return world.TakeDiskAfterCrash();
  }

  void Start() {
    recovery_.Start([this] { finished_ = true; });
  }

  PartitionWorld world_{CrashedDisk()};
  bool skip_ = false;
  bool finished_ = false;
  LogRecovery recovery_{*world_.directory,
                        *world_.fs,
                        world_.opener,
                        world_.run_state,
                        world_.io_threads,
                        world_.executor,
                        [this](const DataDirectory::Found&) { return skip_; }};
};

TEST_F(LogRecoveryTest, OpensEveryLog) {
  Start();
  EXPECT_FALSE(recovery_.has_finished());
  world_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(finished_);
  EXPECT_TRUE(recovery_.has_finished());
  for (const int32_t partition : {0, 1}) {
    const Replica* replica = world_.partitions.FindReplica(PartitionWorld::Id(partition));
    ASSERT_NE(replica, nullptr);
    EXPECT_EQ(replica->log().log_end(), Offset(3));
    EXPECT_EQ(replica->high_watermark(), Offset(3));
  }
}

// After an unclean election, a follower removes committed records that the new leader lacks. If the
// broker then crashes before its next checkpoint, the stored high watermark is beyond the log end.
TEST_F(LogRecoveryTest, ATruncationBelowTheStoredHighWatermarkIsNoDamage) {
  PartitionWorld earlier(CrashedDisk());
  LogRecovery first(*earlier.directory, *earlier.fs, earlier.opener, earlier.run_state,
                    earlier.io_threads, earlier.executor,
                    [](const DataDirectory::Found&) { return false; });
  first.Start([] {});
  earlier.RunFor(Duration::Seconds(1));
  ASSERT_TRUE(
      TruncateNow(earlier.partitions.FindReplica(PartitionWorld::Id(0))->log(), Offset(1)).ok());
  PartitionWorld next(earlier.TakeDiskAfterCrash());
  LogRecovery second(*next.directory, *next.fs, next.opener, next.run_state, next.io_threads,
                     next.executor, [](const DataDirectory::Found&) { return false; });
  second.Start([] {});
  next.RunFor(Duration::Seconds(1));
  const Replica* replica = next.partitions.FindReplica(PartitionWorld::Id(0));
  ASSERT_NE(replica, nullptr) << next.partitions.FindDamagedLog(PartitionWorld::Id(0))->what;
  EXPECT_EQ(replica->log().log_end(), Offset(1));
  EXPECT_EQ(replica->high_watermark(), Offset(1));
}

TEST_F(LogRecoveryTest, ReportsADamagedLogAndOpensTheOthers) {
  world_.fs->FlipBits("data/t-0/00000000000000000000.log", 70);
  Start();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(finished_);
  ASSERT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  EXPECT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0))->what.find("t-0"),
            std::string::npos);
  EXPECT_NE(world_.partitions.FindReplica(PartitionWorld::Id(1)), nullptr);
  EXPECT_TRUE(world_.fatal.ok()) << world_.fatal;
}

TEST_F(LogRecoveryTest, WorksWithoutALogThatTheDiskCannotRead) {
  world_.fs->MakeUnreadable("data/t-0/00000000000000000000.log", 70);
  // The other log has lost its only segment.
  ASSERT_TRUE(world_.fs->RemoveFile("data/t-1/00000000000000000000.log").ok());
  Start();
  world_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(finished_);
  EXPECT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  EXPECT_NE(world_.partitions.FindDamagedLog(PartitionWorld::Id(1)), nullptr);
  EXPECT_TRUE(world_.fatal.ok()) << world_.fatal;
}

TEST_F(LogRecoveryTest, TriesAgainWhenThereAreTooFewFileDescriptors) {
  world_.fs->SetOpenFilesMax(world_.fs->open_files());
  Start();
  world_.RunFor(Duration::Seconds(5));
  EXPECT_FALSE(finished_);
  world_.fs->SetOpenFilesMax(std::numeric_limits<size_t>::max());
  world_.RunFor(Duration::Seconds(2));
  EXPECT_TRUE(finished_);
  EXPECT_EQ(world_.partitions.replica_count(), 2u);
}

TEST(LogRecoverySyncTest, AFailedSyncIsNoDamage) {
  for (int nth = 1; nth <= 12; ++nth) {
    PartitionWorld earlier;
    earlier.AppendCommitted(earlier.Create(0), 3);
    PartitionWorld world(earlier.TakeDiskAfterCrash());
    // The end of the segment is not a batch, so that the recovery must change the file.
    const auto file =
        world.fs->Open("data/t-0/00000000000000000000.log", FileSystem::OpenMode::kExisting);
    ASSERT_TRUE(file.ok() && (*file)->Append(Buffer(std::string(7, '\0'))).ok());
    world.fs->FailSync(nth);
    LogRecovery recovery(*world.directory, *world.fs, world.opener, world.run_state,
                         world.io_threads, world.executor,
                         [](const DataDirectory::Found&) { return false; });
    recovery.Start([] {});
    world.RunFor(Duration::Seconds(3));
    const Replica* replica = world.partitions.FindReplica(PartitionWorld::Id(0));
    ASSERT_NE(replica, nullptr) << "sync " << nth;
    EXPECT_EQ(replica->log().log_end(), Offset(3));
  }
}

TEST_F(LogRecoveryTest, FinishesWithoutLogsThatAreNotNeededAnyMore) {
  // One file can be open, but a log needs three.
  world_.fs->SetOpenFilesMax(world_.fs->open_files() + 1);
  skip_ = true;
  Start();
  world_.RunFor(Duration::Seconds(2));
  EXPECT_TRUE(finished_);
  EXPECT_EQ(world_.partitions.replica_count(), 0u);
}

}  // namespace
}  // namespace conclave::broker
