#include "broker/server/group/group_call_scheduler.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

// A clock that also advances while a task runs.
class WorkingClock : public SimClock {
 public:
  using SimClock::SimClock;
  MonotonicTime Now() const override { return SimClock::Now() + work; }

  Duration work;
};

class GroupCallSchedulerTest : public testing::Test {
 protected:
  // Adds a call that takes `milliseconds`, and records its `name`.
  void Call(const std::string& host, char name, int milliseconds) {
    calls_.Run({.peer = "ipv4:" + host + ":1"}, [=, this](const absl::Status& turn) {
      events_ += turn.ok() ? name : '-';
      clock_.work = clock_.work + Duration::Milliseconds(milliseconds);
    });
  }
  std::string AllEvents() {
    scheduler_.RunFor(Duration::Seconds(1));
    return std::exchange(events_, "");
  }

  SimScheduler scheduler_;
  WorkingClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  GroupCallScheduler calls_{executor_};
  std::string events_;
};

TEST_F(GroupCallSchedulerTest, AFloodOfExpensiveCallsDelaysNeitherTheShardNorOtherUsers) {
  for (const char name : std::string("0123456789ab")) Call("10.0.0.1", name, 20);
  Call("10.0.0.2", 'X', 1);
  executor_.Post([this] { events_ += "S"; });
  EXPECT_EQ(events_, "0");
  EXPECT_EQ(AllEvents(), "01SX23456789ab");
}

TEST_F(GroupCallSchedulerTest, CheapCallsStartAtOnceButNeverOvertakeOneThatWaits) {
  for (const char name : std::string("abcd")) Call("10.0.0.1", name, 4);
  EXPECT_EQ(events_, "abc");
  executor_.Post([this] { Call("10.0.0.1", 'f', 0); });
  Call("10.0.0.1", 'e', 0);
  EXPECT_EQ(AllEvents(), "abcdef");
  EXPECT_FALSE(calls_.IsBusy());
}

}  // namespace
}  // namespace conclave::broker
