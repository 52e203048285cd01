#include "controller/core/brokers/silent_brokers.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <map>

#include "controller/core/core_harness.h"

namespace conclave::controller {
namespace {

TEST(SilenceLimitTest, IsAThirdOfTheSessionTimeoutButAtLeastTwoSeconds) {
  EXPECT_EQ(SilenceLimit(Duration::Seconds(6), kContactLeaseLevel), Duration::Seconds(2));
  EXPECT_EQ(SilenceLimit(Duration::Seconds(18), kContactLeaseLevel), Duration::Seconds(6));
  EXPECT_EQ(SilenceLimit(Duration::Seconds(3), kContactLeaseLevel), Duration::Seconds(2));
  EXPECT_EQ(SilenceLimit(Duration::Seconds(6), kContactLeaseLevel - 1), Duration());
}

// Broker 1 leads a partition on three brokers, and falls silent.
class SilentBrokersTest : public testing::Test, protected CoreHarness {
 protected:
  explicit SilentBrokersTest(FeatureLevel level = kContactLeaseLevel) : CoreHarness(level) {
    for (const int broker : {1, 2, 3}) Start(broker);
    topic_ = Create("t", {{1, 2, 3}});
    for (const int broker : {1, 2, 3}) Beat(broker);
  }

  void Ask(std::initializer_list<int> witnesses) {
    for (const int witness : witnesses) questions_[witness] = Beat(witness);
  }
  // The witnesses confirm all suspicions of their last questions.
  void Confirm(std::initializer_list<int> witnesses) {
    for (const int witness : witnesses) {
      v1::BrokerHeartbeat heartbeat = HeartbeatOf(witness);
      *heartbeat.mutable_confirmed_suspicions() = questions_[witness].suspicions();
      Beat(heartbeat);
    }
  }
  void WaitAndConfirm(std::initializer_list<int> witnesses) {
    Wait(2000);
    Ask(witnesses);
    Confirm(witnesses);
  }
  bool IsFencedAfterTick() {
    Tick();
    return core.committed().FindBroker(BrokerId(1))->fenced;
  }

  TopicId topic_;
  std::map<int, v1::BrokerHeartbeatReply> questions_;
};

TEST_F(SilentBrokersTest, SuspectsABrokerAfterHalfOfTheLimit) {
  Wait(999);
  Ask({2, 3});
  EXPECT_EQ(questions_[2].suspicions_size(), 0);
  Wait(1);
  Ask({2});
  ASSERT_EQ(questions_[2].suspicions_size(), 1);
  EXPECT_EQ(questions_[2].suspicions(0).broker_id(), 1);
  EXPECT_EQ(questions_[2].suspicions(0).wait_ms(), 1000);
}

TEST_F(SilentBrokersTest, FencesWhenAllWitnessesConfirmAndTheLeaseHasEnded) {
  Wait(1500);
  Ask({2, 3});
  Confirm({2, 3});
  EXPECT_EQ(core.NextDeadline(), now.time + Duration::Milliseconds(500));
  Wait(499);
  EXPECT_FALSE(IsFencedAfterTick());
  Wait(1);
  EXPECT_TRUE(IsFencedAfterTick());
  EXPECT_EQ(P(topic_).leader, BrokerId(2));
  EXPECT_EQ(core.silent_fencings().count, 1u);
  EXPECT_EQ(core.FencedReasons().at(BrokerId(1)),
            "it sent no heartbeat for 2000 ms, and no other broker heard from it either");
  Beat(1);
  EXPECT_FALSE(IsFencedAfterTick());
}

TEST_F(SilentBrokersTest, OneWitnessThatDoesNotConfirmLeavesTheSessionTimeout) {
  WaitAndConfirm({2});
  Ask({3});
  EXPECT_FALSE(IsFencedAfterTick());
  Wait(4000);
  EXPECT_TRUE(IsFencedAfterTick());
  EXPECT_EQ(core.silent_fencings().count, 0u);
}

TEST_F(SilentBrokersTest, AWitnessCanWithdrawItsConfirmation) {
  WaitAndConfirm({2});
  Ask({2, 3});
  Confirm({3});
  EXPECT_FALSE(IsFencedAfterTick());
}

TEST_F(SilentBrokersTest, AHeartbeatMakesEarlierQuestionsWorthless) {
  Wait(2000);
  Ask({2, 3});
  Beat(1);
  Wait(2000);
  Confirm({2, 3});
  EXPECT_FALSE(IsFencedAfterTick());
}

TEST_F(SilentBrokersTest, IgnoresAConfirmationThatWasDelayed) {
  Wait(2000);
  Ask({2, 3});
  Wait(2001);
  Confirm({2, 3});
  EXPECT_FALSE(IsFencedAfterTick());
  EXPECT_GT(core.NextDeadline(), now.time);
}

TEST_F(SilentBrokersTest, ANewControllerCountsFromItsActivation) {
  Wait(1500);
  core.Deactivate();
  Activate();
  Wait(1999);
  Ask({2, 3});
  Confirm({2, 3});
  EXPECT_FALSE(IsFencedAfterTick());
  Wait(1);
  EXPECT_TRUE(IsFencedAfterTick());
}

TEST_F(SilentBrokersTest, ABrokerThatHasMissedAFencingKeepsItsSession) {
  Break(3);
  Wait(200);
  Tick();
  WaitAndConfirm({2});
  EXPECT_FALSE(IsFencedAfterTick());

  core.Deactivate();
  Activate();
  WaitAndConfirm({2});
  EXPECT_FALSE(IsFencedAfterTick());

  Beat(1);
  WaitAndConfirm({2});
  EXPECT_TRUE(IsFencedAfterTick());
}

TEST_F(SilentBrokersTest, TheLeaseCountsFromTheLastAnswerOfTheQuorum) {
  const auto lease_after = [this](int64_t ms) {
    return Do(core.Heartbeat(HeartbeatOf(1), now, Duration::Milliseconds(ms))).contact_lease_ms();
  };
  EXPECT_EQ(lease_after(700), 1300);
  EXPECT_EQ(lease_after(2500), 0);
}

TEST_F(SilentBrokersTest, GrantsNoLeaseUntilTheFencingIsCommitted) {
  WaitAndConfirm({2, 3});
  Append(core.Tick(now));
  EXPECT_EQ(Beat(1).contact_lease_ms(), 0);
  EXPECT_EQ(Beat(1).contact_lease_ms(), 2000);
}

class SilentBrokersBelowTheLevelTest : public SilentBrokersTest {
 protected:
  SilentBrokersBelowTheLevelTest() : SilentBrokersTest(kContactLeaseLevel - 1) {}
};

TEST_F(SilentBrokersBelowTheLevelTest, OnlyTheSessionTimeoutApplies) {
  WaitAndConfirm({2, 3});
  EXPECT_EQ(questions_[2].silence_limit_ms(), 0);
  EXPECT_EQ(questions_[2].suspicions_size(), 0);
  EXPECT_FALSE(IsFencedAfterTick());
}

}  // namespace
}  // namespace conclave::controller
