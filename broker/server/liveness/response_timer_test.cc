#include "broker/server/liveness/response_timer.h"

#include <gtest/gtest.h>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

TEST(ResponseTimerTest, NoticesAPauseOfTheProcess) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  ResponseTimer timer(executor);
  timer.Start();
  executor.Pause();
  scheduler.RunFor(Duration::Milliseconds(430));
  executor.Resume();
  scheduler.RunFor(Duration::Seconds(1));
  EXPECT_GE(timer.TakeIfDue(), Duration::Milliseconds(300));
  EXPECT_EQ(timer.TakeIfDue(), std::nullopt);
  scheduler.RunFor(Duration::Seconds(1));
  EXPECT_LT(timer.TakeIfDue().value(), Duration::Milliseconds(1));
}

}  // namespace
}  // namespace conclave::broker
