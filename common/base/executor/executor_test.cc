#include "common/base/executor/executor.h"

#include <gtest/gtest.h>

#include <thread>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave {
namespace {

TEST(ExecutorDeathTest, OnlyItsOwnTasksAndTheMainThreadPassTheCheck) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor own(scheduler, clock);
  SimExecutor other(scheduler, clock);
  const auto check = [&] { own.CheckCurrent(); };
  check();
  own.Post(check);
  EXPECT_TRUE(own.RunNext());
  other.Post(check);
  EXPECT_DEATH(other.RunNext(), "executor_test.cc:.* runs outside the executor");
  EXPECT_DEATH(std::thread(check).join(), "runs outside the executor");
}

}  // namespace
}  // namespace conclave
