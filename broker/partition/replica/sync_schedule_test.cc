#include "broker/partition/replica/sync_schedule.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

constexpr Duration kInterval = Duration::Seconds(10);

TEST(SyncScheduleTest, AnUrgentSyncStartsAtOnceAndAnotherOneAfterTheInterval) {
  SyncSchedule schedule;
  const MonotonicTime start = MonotonicTime() + Duration::Seconds(100);
  schedule.Started(start);
  schedule.Finished();
  EXPECT_TRUE(schedule.IsDue(/*is_urgent=*/true, kInterval, start));
  EXPECT_FALSE(schedule.IsDue(/*is_urgent=*/false, kInterval, start + Duration::Seconds(9)));
  EXPECT_TRUE(schedule.IsDue(/*is_urgent=*/false, kInterval, start + kInterval));
}

TEST(SyncScheduleTest, AFailedSyncIsRetriedAfterADelayEvenIfItIsUrgent) {
  SyncSchedule schedule;
  const MonotonicTime now = MonotonicTime() + Duration::Seconds(100);
  schedule.Failed(now);
  EXPECT_FALSE(schedule.IsDue(/*is_urgent=*/true, kInterval, now));
  EXPECT_TRUE(schedule.IsDue(/*is_urgent=*/true, kInterval, now + SyncSchedule::kRetryDelay));
}

TEST(SyncScheduleTest, ATruncationIsDurableOnlyAfterASyncThatStartedAfterIt) {
  SyncSchedule schedule;
  EXPECT_TRUE(schedule.IsTruncationDurable());
  schedule.Started(MonotonicTime());
  schedule.Truncated();
  schedule.Finished();
  EXPECT_FALSE(schedule.IsTruncationDurable()) << "the sync had started before the truncation";
  schedule.Started(MonotonicTime());
  schedule.Finished();
  EXPECT_TRUE(schedule.IsTruncationDurable());
  schedule.Truncated();
  schedule.TruncationIsDurable();
  EXPECT_TRUE(schedule.IsTruncationDurable());
}

}  // namespace
}  // namespace conclave::broker
