#include "broker/server/bucket/upload/garbage_sweep_schedule.h"

#include <optional>

#include "broker/bucket/garbage_sweep.h"
#include "common/base/types/time.h"
#include "conclave/internal/metadata_records.pb.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

TEST(GarbageSweepScheduleTest, SweepsLateAndOnlyAfterGarbage) {
  const Duration delay = Duration::Seconds(60);
  MonotonicTime now;
  GarbageSweepSchedule schedule;
  v1::TierPointer pointer;
  const auto scope_after_delay = [&]() -> std::optional<bucket::GarbageSweep::Scope> {
    EXPECT_FALSE(schedule.Observe(pointer, delay, now));
    now = now + delay;
    const auto due = schedule.Observe(pointer, delay, now);
    if (!due) return std::nullopt;
    schedule.Finished(true);
    return due->scope;
  };
  pointer.set_generation(1);
  EXPECT_EQ(scope_after_delay(), bucket::GarbageSweep::Scope::kAll);
  pointer.set_generation(2);
  EXPECT_EQ(scope_after_delay(), std::nullopt);
  pointer.set_log_start(10);
  EXPECT_EQ(scope_after_delay(), bucket::GarbageSweep::Scope::kExpired);
  schedule.ExpectOrphans(2);
  EXPECT_EQ(scope_after_delay(), std::nullopt);
  pointer.set_generation(3);
  EXPECT_EQ(scope_after_delay(), bucket::GarbageSweep::Scope::kAll);
}

}  // namespace
}  // namespace conclave::broker
