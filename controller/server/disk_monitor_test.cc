#include "controller/server/disk_monitor.h"

#include <gtest/gtest.h>

#include "common/base/fs/sim_file_system.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::controller {

namespace {

TEST(DiskMonitorTest, ReportsAFullDiskAndAFailedSnapshot) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  DiskMonitor monitor(fs, "data", executor, executor);
  const auto problem_with = [&](uint64_t capacity) {
    fs.SetCapacity(capacity);
    monitor.Refresh(Duration());
    scheduler.RunFor(Duration::Seconds(1));
    return monitor.Problem(absl::OkStatus());
  };
  EXPECT_FALSE(monitor.IsFull());
  EXPECT_EQ(problem_with(1000),
            "the disk of data has 1000 bytes free, but a controller needs 67108864");
  EXPECT_TRUE(monitor.IsFull());
  EXPECT_EQ(problem_with(DiskMonitor::kMinFreeBytes), "");
  EXPECT_EQ(monitor.Problem(absl::InternalError("EIO")), "it cannot write a snapshot: EIO");
  ASSERT_TRUE(fs.CreateDirectory("data/raft").ok());
  EXPECT_NE(problem_with(DiskMonitor::kMinFreeBytes * 2).find("raft/*.log"), std::string::npos);
}

TEST(DiskMonitorTest, ADiskWithoutInodesIsFull) {
  struct DiskWithoutInodes : SimFileSystem {
    absl::StatusOr<Inodes> CountInodes(const std::string&) override { return Inodes{5000, 7}; }
  };
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  DiskWithoutInodes fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  DiskMonitor monitor(fs, "data", executor, executor);
  monitor.Refresh(Duration());
  scheduler.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(monitor.IsFull());
  EXPECT_EQ(monitor.Problem(absl::OkStatus()),
            "the disk of data has 7 inodes free, but a controller needs 100 for new files");
}

TEST(DiskMonitorTest, ReportsAWriteThatHangsUntilItEnds) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  SimFileSystem fs;
  DiskMonitor monitor(fs, "data", executor, executor);
  monitor.Refresh(Duration::Seconds(4));
  EXPECT_FALSE(monitor.Hangs());
  monitor.Refresh(Duration::Seconds(7));
  EXPECT_TRUE(monitor.Hangs());
  EXPECT_EQ(monitor.Problem(absl::OkStatus()),
            "the disk of data hangs: a write has been running for 7 s");
  monitor.Refresh(Duration());
  EXPECT_EQ(monitor.Problem(absl::OkStatus()), "");
  executor.Stop();
}

}  // namespace

}  // namespace conclave::controller
