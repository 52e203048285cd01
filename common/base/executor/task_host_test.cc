#include "common/base/executor/task_host.h"

#include <vector>

#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "gtest/gtest.h"

namespace conclave {
namespace {

TEST(TaskHostTest, OwnsCoroutinesUntilTheyEndOrAreCancelled) {
  SimScheduler scheduler;
  SimClock clock{scheduler};
  SimExecutor executor{scheduler, clock};
  TaskHost host(executor);
  std::vector<int> ended;
  const auto post = [&](int seconds) {
    return host.Post([&, seconds]() -> Future<bool> {
      co_await Delay(executor, Duration::Seconds(seconds));
      ended.push_back(seconds);
      co_return true;
    });
  };
  post(5);
  host.Cancel(post(1), Duration::Seconds(2));
  host.Cancel(post(3), Duration::Seconds(2));
  while (scheduler.RunOne()) {
  }
  EXPECT_EQ(ended, (std::vector{1, 5}));
  EXPECT_EQ(host.running(), 0u);
}

}  // namespace
}  // namespace conclave
