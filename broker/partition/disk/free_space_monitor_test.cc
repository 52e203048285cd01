#include "broker/partition/disk/free_space_monitor.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"

namespace conclave::broker {
namespace {

TEST(FreeSpaceMonitorTest, R28RefusesRecordsWhileTheReserveIsNotFree) {
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  fs.SetCapacity(1'000);
  FreeSpaceMonitor space(fs, "data", 100);
  space.Refresh();
  EXPECT_TRUE(space.Check().ok());
  {
    auto file = *fs.Open("data/f", FileSystem::OpenMode::kCreate);
    ASSERT_TRUE(file->Append(Buffer(std::string(901, 'x'))).ok());
  }
  EXPECT_TRUE(space.Check().ok()) << "nothing has refreshed it";
  space.Refresh();
  EXPECT_EQ(ErrorCodeOf(space.Check()), v1::OUT_OF_RESOURCES);
  EXPECT_NE(space.Check().message().find("data has 99 bytes"), std::string::npos);
  EXPECT_NE(space.Check().message().find("log.dir.free.bytes.min"), std::string::npos);
  ASSERT_TRUE(fs.RemoveFile("data/f").ok());
  space.Refresh();
  EXPECT_TRUE(space.Check().ok());
}

// Otherwise copying a new replica could stop all writes to the existing ones.
TEST(FreeSpaceMonitorTest, HasAHigherLimitForNewReplicas) {
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  fs.SetCapacity(1'000);
  FreeSpaceMonitor space(fs, "data", 100);
  space.Refresh();
  EXPECT_TRUE(space.CheckForNewReplica().ok());
  auto file = *fs.Open("data/f", FileSystem::OpenMode::kCreate);
  ASSERT_TRUE(file->Append(Buffer(std::string(601, 'x'))).ok());
  space.Refresh();
  EXPECT_EQ(ErrorCodeOf(space.CheckForNewReplica()), v1::OUT_OF_RESOURCES);
  EXPECT_NE(space.CheckForNewReplica().message().find("at least 400"), std::string::npos);
  EXPECT_TRUE(space.Check().ok());
}

class DiskWithInodes : public SimFileSystem {
 public:
  absl::StatusOr<Inodes> CountInodes(const std::string&) override { return inodes; }
  Inodes inodes;
};

TEST(FreeSpaceMonitorTest, ADiskWithoutInodesIsFull) {
  DiskWithInodes fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  FreeSpaceMonitor space(fs, "data", 100);
  // Returns how many of the three limits the disk has reached.
  const auto limits_with = [&](uint64_t total, uint64_t free) {
    fs.inodes = {total, free};
    space.Refresh();
    return int{space.HasFewInodes()} + int{!space.CheckForNewReplica().ok()} +
           int{!space.Check().ok()};
  };
  EXPECT_EQ(limits_with(0, 0), 0) << "this file system has no limit";
  EXPECT_EQ(limits_with(100'000'000, 80'000), 0);
  EXPECT_EQ(limits_with(32'000, 8'000), 0);
  EXPECT_EQ(limits_with(32'000, 7'999), 1);
  EXPECT_EQ(limits_with(32'000, 3'999), 2);
  EXPECT_EQ(limits_with(32'000, 999), 3);
  EXPECT_EQ(ErrorCodeOf(space.Check()), v1::OUT_OF_RESOURCES);
  EXPECT_NE(space.Check().message().find("999 of its 32000 inodes"), std::string::npos);
  EXPECT_TRUE(space.HasRoomForCompaction()) << "compaction merges small segments";
  EXPECT_EQ(limits_with(32'000, 1'000), 2);
  space.SetMinBytes(0);
  EXPECT_EQ(limits_with(32'000, 0), 0);
}

// A fast producer can use up the whole reserve between two regular refreshes.
TEST(FreeSpaceMonitorTest, R28NoticesManyWritesBeforeTheNextRefresh) {
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  fs.SetCapacity(10'000);
  FreeSpaceMonitor space(fs, "data", 800);
  space.Refresh();
  auto file = *fs.Open("data/f", FileSystem::OpenMode::kCreate);
  while (space.Check().ok()) {
    space.AboutToWrite(30);
    ASSERT_TRUE(file->Append(Buffer(std::string(30, 'x'))).ok());
  }
  EXPECT_LT(*fs.FreeBytes("data"), 800u);
  EXPECT_GE(*fs.FreeBytes("data"), 800u - 100 - 2 * 30);
}

}  // namespace
}  // namespace conclave::broker
