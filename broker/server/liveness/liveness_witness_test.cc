#include "broker/server/liveness/liveness_witness.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

constexpr BrokerId kSuspect(1);

class LivenessWitnessTest : public testing::Test {
 protected:
  LivenessWitnessTest() {
    reply_.set_silence_limit_ms(2000);
    reply_.set_session_timeout_ms(6000);
    witness_.OnReply(reply_, now_);
    Wait(6000);
  }

  void Wait(int64_t ms) { now_ = now_ + Duration::Milliseconds(ms); }
  // The controller asks, and the first measurement follows at once.
  void Suspect(int64_t wait_ms) {
    v1::BrokerHeartbeatReply reply = reply_;
    reply.add_suspicions()->set_broker_id(kSuspect.value());
    reply.mutable_suspicions(0)->set_wait_ms(wait_ms);
    witness_.OnReply(reply, now_);
    EXPECT_FALSE(ConfirmsAfter(0));
  }
  bool ConfirmsAfter(int64_t ms) {
    Wait(ms);
    return !witness_.TakeDue(now_).empty() && witness_.OnTraffic(kSuspect, traffic_, now_);
  }
  int ConfirmationsInHeartbeat() {
    v1::BrokerHeartbeat heartbeat;
    witness_.AddConfirmations(now_, heartbeat);
    return heartbeat.confirmed_suspicions_size();
  }

  MonotonicTime now_;
  v1::BrokerHeartbeatReply reply_;
  LivenessWitness::Traffic traffic_{.messages = 7, .bytes = 1000};
  LivenessWitness witness_;
};

TEST_F(LivenessWitnessTest, ConfirmsWhenTheControllersWaitIsOver) {
  Suspect(900);
  EXPECT_EQ(witness_.NextDeadline(), now_ + Duration::Milliseconds(900));
  EXPECT_FALSE(ConfirmsAfter(899));
  EXPECT_EQ(ConfirmationsInHeartbeat(), 0);
  EXPECT_TRUE(ConfirmsAfter(1));
  EXPECT_EQ(ConfirmationsInHeartbeat(), 1);
  witness_.OnReply(reply_, now_);
  EXPECT_EQ(ConfirmationsInHeartbeat(), 0);
}

TEST_F(LivenessWitnessTest, WatchesForAQuarterOfTheLimitEvenIfTheControllerWouldNotWait) {
  Suspect(0);
  EXPECT_FALSE(ConfirmsAfter(499));
  EXPECT_TRUE(ConfirmsAfter(1));
}

TEST_F(LivenessWitnessTest, AMessageOrAPartOfALargeOneIsASignOfLife) {
  Suspect(0);
  ++traffic_.messages;
  EXPECT_FALSE(ConfirmsAfter(500));
  traffic_.bytes += TransferMeter::kMinBytes;
  EXPECT_FALSE(ConfirmsAfter(500));
  EXPECT_TRUE(ConfirmsAfter(500));
}

TEST_F(LivenessWitnessTest, WatchesAgainAfterItsOwnPause) {
  Suspect(0);
  EXPECT_FALSE(ConfirmsAfter(800));
  EXPECT_TRUE(ConfirmsAfter(500));
}

TEST_F(LivenessWitnessTest, DoesNotConfirmWhileALeaseThatItHasGrantedLasts) {
  EXPECT_EQ(witness_.Grant(kSuspect, now_), Duration::Seconds(2));
  Suspect(0);
  EXPECT_FALSE(ConfirmsAfter(1999));
  EXPECT_TRUE(ConfirmsAfter(1));
}

TEST_F(LivenessWitnessTest, GrantsNoLeaseAfterAConfirmationButWithdrawsIt) {
  Suspect(0);
  ASSERT_TRUE(ConfirmsAfter(500));
  ASSERT_EQ(ConfirmationsInHeartbeat(), 1);
  Wait(3999);
  EXPECT_EQ(witness_.Grant(kSuspect, now_), Duration());
  EXPECT_EQ(ConfirmationsInHeartbeat(), 0);
  Wait(1);
  EXPECT_EQ(witness_.Grant(kSuspect, now_), Duration::Seconds(2));
}

TEST_F(LivenessWitnessTest, ConfirmsNothingForASessionTimeoutAfterTheLimitHasChanged) {
  reply_.set_silence_limit_ms(3000);
  reply_.set_session_timeout_ms(9000);
  Suspect(0);
  EXPECT_EQ(witness_.NextDeadline(), now_ + Duration::Seconds(9));
}

TEST_F(LivenessWitnessTest, StopsWatchingWhenTheControllerDoesNotAnswer) {
  Suspect(0);
  EXPECT_FALSE(ConfirmsAfter(2001));
  EXPECT_EQ(witness_.NextDeadline(), MonotonicTime::Never());
}

}  // namespace
}  // namespace conclave::broker
