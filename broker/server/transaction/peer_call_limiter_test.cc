#include "broker/server/transaction/peer_call_limiter.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

constexpr size_t kFull = PeerCallLimiter::kWeightOfQueue;

class PeerCallLimiterTest : public testing::Test {
 protected:
  using Key = PeerCallLimiter::Key;

  // Returns the number of running calls of `key`.
  size_t Add(const Key& key, size_t calls, size_t weight = 1) {
    for (size_t i = 0; i < calls; ++i)
      limiter_.Add(key, weight,
                   [this, key](const auto& finish) { running_[key].push_back(finish); });
    return running_[key].size();
  }
  void FinishRunning(const Key& key, Duration pause = Duration()) {
    for (const auto& finish : std::exchange(running_[key], {})) finish(pause);
    scheduler_.RunFor(Duration::Milliseconds(1));
  }

  const Key busy_{"app", "broker-1", false};
  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  PeerCallLimiter limiter_{executor_};
  std::map<Key, std::vector<PeerCallLimiter::Finish>> running_;
};

TEST_F(PeerCallLimiterTest, RunsAllCallsButOnlyAFewAtATime) {
  EXPECT_EQ(Add(busy_, kFull + 5), kFull);
  FinishRunning(busy_);
  EXPECT_EQ(running_[busy_].size(), 5u);
  FinishRunning(busy_);
  EXPECT_EQ(Add(busy_, kFull), kFull);
}

TEST_F(PeerCallLimiterTest, ABacklogDelaysNoOtherUserOrBroker) {
  Add(busy_, 10'000);
  EXPECT_EQ(Add({"other", "broker-1", false}, 100), 100u);
  EXPECT_EQ(Add({"app", "broker-2", false}, 100), 100u);
  EXPECT_EQ(Add({"app", "broker-1", true}, 100), 100u);
}

TEST_F(PeerCallLimiterTest, ManyUsersShareTheTotalAndEachCanRunACall) {
  constexpr size_t kUsers = 100;
  size_t total = 0;
  for (size_t user = 0; user < kUsers; ++user) {
    const size_t running = Add({std::to_string(user), "broker-1", false}, kFull);
    EXPECT_GE(running, 1u);
    total += running;
  }
  EXPECT_LE(total, PeerCallLimiter::kTotalWeight + kUsers);
}

TEST_F(PeerCallLimiterTest, AHugeCallFillsOnlyItsOwnQueue) {
  EXPECT_EQ(Add(busy_, 2, /*weight=*/1'000'000), 1u);
  EXPECT_EQ(Add({"other", "broker-1", false}, kFull), kFull);
}

TEST_F(PeerCallLimiterTest, AFailedCallCountsDuringItsPause) {
  Add(busy_, kFull + 1);
  FinishRunning(busy_, Duration::Seconds(1));
  EXPECT_TRUE(running_[busy_].empty());
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(running_[busy_].size(), 1u);
}

}  // namespace
}  // namespace conclave::broker
