#include "controller/balance/broker_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/decommissions.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {

namespace {

using ::testing::HasSubstr;

class BrokerWatchTest : public ::testing::Test, protected CoreHarness {
 protected:
  // Nine brokers. The first two form a rack.
  BrokerWatchTest() : CoreHarness(kBalanceLevel) {
    for (int id = 1; id <= 9; ++id) {
      auto request = Registration(id);
      request.set_rack(id <= 2 ? "small" : "large");
      Do(core.RegisterBroker(request, now));
      Commit();
      Open(id);
      Beat(id);
    }
    Create("t", {{1, 2, 3}, {4, 5, 6}, {7, 8, 9}});
    watch_.emplace(config_, core.committed(), time_);
  }
  void Fence(int id, bool fenced = true) {
    if (fenced) {
      for (int second = 0; second < 8; ++second) {
        Wait(1'000);
        for (int other = 1; other <= 9; ++other) {
          if (other != id && !core.committed().FindBroker(BrokerId(other))->fenced) Beat(other);
        }
        Tick();
      }
    } else {
      Open(id);
      Beat(id);
    }
    ASSERT_EQ(core.committed().FindBroker(BrokerId(id))->fenced, fenced);
    watch_->Observe(core.committed(), time_);
  }
  Absences After(Duration time) { return watch_->Judge(core.committed(), time_ = time_ + time); }

  const BalanceConfig config_;
  MonotonicTime time_;
  std::optional<BrokerWatch> watch_;
};

TEST_F(BrokerWatchTest, PausesAfterAnElectionAndDuringARollingRestart) {
  EXPECT_THAT(After(Duration()).pause, HasSubstr("controller has just started"));
  EXPECT_EQ(After(config_.settle_time).pause, "");
  for (int id = 1; id <= 9; ++id) {
    Fence(id);
    Fence(id, false);
    EXPECT_THAT(After(config_.settle_time / 2).pause, HasSubstr("rolling restart"));
  }
  EXPECT_EQ(After(config_.settle_time).pause, "");
}

TEST_F(BrokerWatchTest, ABrokerIsGoneAfterTheSetTime) {
  Fence(3);
  EXPECT_TRUE(After(config_.gone_time - Duration::Seconds(1)).gone.empty());
  const Absences absences = After(Duration::Seconds(1));
  EXPECT_EQ(absences.gone, std::set{BrokerId(3)});
  EXPECT_EQ(absences.pause, "");
}

TEST_F(BrokerWatchTest, PausesWhileAThirdOfTheBrokersIsDown) {
  for (int id : {3, 4}) Fence(id);
  EXPECT_EQ(After(config_.gone_time).pause, "");
  Fence(5);
  EXPECT_THAT(After(config_.gone_time).pause, HasSubstr("3 of 9 brokers are down"));
}

TEST_F(BrokerWatchTest, PausesWhileAWholeRackIsDown) {
  for (int id : {1, 2}) Fence(id);
  EXPECT_THAT(After(config_.gone_time).pause, HasSubstr("all brokers of rack small"));
}

TEST_F(BrokerWatchTest, ABrokerThatKeepsCrashingDoesNotPauseItForEver) {
  for (int i = 0; i < 200; ++i) {
    Fence(3, i % 2 == 0);
    After(Duration::Seconds(10));
  }
  EXPECT_EQ(After(Duration()).pause, "");
}

TEST_F(BrokerWatchTest, TheStopOfADecommissionedBrokerIsNoRollingRestart) {
  After(config_.settle_time);
  Fence(3);
  Do(BeginDecommission(core.speculative(), {BrokerId(3)}, now));
  Do(BeginDecommission(core.speculative(), {BrokerId(4)}, now));
  Commit();
  Fence(4);
  EXPECT_EQ(After(Duration()).pause, "");
}

}  // namespace

}  // namespace conclave::controller
