#include "controller/core/base/full_disk_timer.h"

#include <gtest/gtest.h>

#include "common/base/types/time.h"

namespace conclave::controller {
namespace {

MonotonicTime At(int seconds) { return MonotonicTime() + Duration::Seconds(seconds); }

TEST(FullDiskTimerTest, FreeSpaceRestartsTheGracePeriod) {
  FullDiskTimer timer;
  timer.Update(true, At(0));
  timer.Update(false, At(3));
  timer.Update(true, At(4));
  timer.Update(true, At(8));
  EXPECT_FALSE(timer.StaysFull());
  timer.Update(true, At(9));
  EXPECT_TRUE(timer.StaysFull());
}

TEST(FullDiskTimerTest, RemembersAFullDiskForAMinute) {
  FullDiskTimer timer;
  EXPECT_FALSE(timer.WasRecentlyFull());
  timer.Update(true, At(0));
  timer.Update(false, At(59));
  EXPECT_TRUE(timer.WasRecentlyFull());
  EXPECT_FALSE(timer.StaysFull());
  timer.Update(false, At(60));
  EXPECT_FALSE(timer.WasRecentlyFull());
}

}  // namespace
}  // namespace conclave::controller
