#include "broker/partition/disk/disk_hang_detector.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

class DiskHangDetectorTest : public testing::Test {
 protected:
  // Lets time pass. The partitions stay responsive.
  void Pass(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      now_ = now_ + Duration::Seconds(1);
      watch_.Tick(now_);
    }
  }

  const MonotonicTime kStart = MonotonicTime() + Duration::Seconds(100);
  MonotonicTime now_ = kStart;
  DiskHangDetector watch_{"data"};
};

TEST_F(DiskHangDetectorTest, ADiskWithoutWorkIsHealthy) {
  EXPECT_TRUE(watch_.IsHealthy(now_));
  Pass(1000);
  EXPECT_TRUE(watch_.IsHealthy(now_));
}

TEST_F(DiskHangDetectorTest, ASyncThatDoesNotReturnIsAHang) {
  watch_.SyncStarted(now_);
  Pass(4);
  EXPECT_TRUE(watch_.IsHealthy(now_));
  Pass(1);
  EXPECT_FALSE(watch_.IsHealthy(now_));
  Pass(40);
  watch_.SyncFinished(kStart, now_);
  Pass(59);
  EXPECT_FALSE(watch_.IsHealthy(now_)) << "the disk must work for a minute first";
  Pass(1);
  EXPECT_TRUE(watch_.IsHealthy(now_));
}

TEST_F(DiskHangDetectorTest, AReadThatDoesNotReturnIsAHang) {
  Pass(3);
  watch_.Tick(kStart + Duration::Seconds(4), /*oldest_read=*/kStart);
  EXPECT_FALSE(watch_.HangsNow(kStart + Duration::Seconds(4)));
  now_ = kStart + Duration::Seconds(5);
  watch_.Tick(now_, /*oldest_read=*/kStart);
  EXPECT_TRUE(watch_.HangsNow(now_));
  Pass(1);
  EXPECT_FALSE(watch_.HangsNow(now_));
  EXPECT_FALSE(watch_.IsHealthy(now_));
}

TEST_F(DiskHangDetectorTest, ManySyncsThatFinishOneByOneAreNoHang) {
  for (int i = 0; i < 20; ++i) watch_.SyncStarted(now_);
  for (int i = 0; i < 20; ++i) {
    Pass(4);
    watch_.SyncFinished(kStart, now_);
    EXPECT_TRUE(watch_.IsHealthy(now_));
  }
  Pass(10);
  EXPECT_TRUE(watch_.IsHealthy(now_));
}

TEST_F(DiskHangDetectorTest, OneSyncThatHangsAmongOthersThatFinishIsAHang) {
  watch_.SyncStarted(now_);
  for (int second = 1; second <= 5; ++second) {
    EXPECT_TRUE(watch_.IsHealthy(now_));
    Pass(1);
    watch_.SyncStarted(now_);
    watch_.SyncFinished(now_, now_);
  }
  EXPECT_TRUE(watch_.HangsNow(now_));
  watch_.SyncFinished(kStart, now_);
  EXPECT_FALSE(watch_.HangsNow(now_));
}

TEST_F(DiskHangDetectorTest, PartitionsThatWaitForTheDiskAreAHang) {
  Pass(1);
  now_ = now_ + Duration::Seconds(5);
  EXPECT_FALSE(watch_.IsHealthy(now_));
  Pass(61);
  EXPECT_TRUE(watch_.IsHealthy(now_));
}

}  // namespace
}  // namespace conclave::broker
