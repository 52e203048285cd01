#include "controller/core/brokers/sessions.h"

#include <gtest/gtest.h>

namespace conclave::controller {
namespace {

constexpr BrokerId kA{1};
constexpr BrokerId kB{2};
constexpr BrokerId kC{3};
constexpr BrokerEpoch kEpoch{5};

class SessionsTest : public ::testing::Test {
 protected:
  static MonotonicTime At(int64_t ms) { return MonotonicTime::FromNanoseconds(ms * 1'000'000); }

  void Connect(BrokerId broker, int64_t ms = 0) {
    sessions_.Begin(broker, kEpoch, At(ms));
    sessions_.OnStreamOpened(broker, kEpoch, At(ms));
  }

  std::vector<BrokerId> ExpiredAt(int64_t ms) {
    std::vector<BrokerId> brokers;
    for (const auto& ended : sessions_.Expire(At(ms))) brokers.push_back(ended.broker);
    return brokers;
  }

  using Brokers = std::vector<BrokerId>;
  Sessions sessions_{Duration::Seconds(6), Duration::Milliseconds(200)};
};

TEST_F(SessionsTest, ASessionLastsWhileHeartbeatsArrive) {
  Connect(kA);
  sessions_.OnHeartbeat(kA, kEpoch, At(5999));
  EXPECT_EQ(ExpiredAt(11998), Brokers());
  EXPECT_EQ(sessions_.NextDeadline(), At(11999));
  const auto ended = sessions_.Expire(At(12500));
  ASSERT_EQ(ended.size(), 1u);
  EXPECT_EQ(ended[0].at, At(11999));
  EXPECT_NE(ended[0].why.find("6000 ms"), std::string::npos);
  EXPECT_FALSE(sessions_.IsLive(kA));
  EXPECT_EQ(sessions_.NextDeadline(), MonotonicTime::Never());
  EXPECT_EQ(ExpiredAt(99999), Brokers()) << "a session ends only once";
}

TEST_F(SessionsTest, ASessionEndsEarlyIfTheStreamIsNotReopenedWithinTheGracePeriod) {
  Connect(kA);
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  EXPECT_TRUE(sessions_.IsLive(kA));
  EXPECT_FALSE(sessions_.IsConnected(kA));
  EXPECT_EQ(sessions_.NextDeadline(), At(1200));
  EXPECT_EQ(ExpiredAt(1199), Brokers());
  EXPECT_EQ(ExpiredAt(1200), Brokers{kA});
}

TEST_F(SessionsTest, AReopenedStreamCancelsTheEarlyEnd) {
  Connect(kA);
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  sessions_.OnStreamOpened(kA, kEpoch, At(1020));
  EXPECT_EQ(sessions_.NextDeadline(), At(6000));
}

TEST_F(SessionsTest, ALateHeartbeatDoesNotCancelTheEarlyEnd) {
  Connect(kA);
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  sessions_.OnHeartbeat(kA, kEpoch, At(1001));
  EXPECT_EQ(ExpiredAt(1200), Brokers{kA});
}

TEST_F(SessionsTest, TheBreakOfAnOldStreamDoesNotMatterIfThereIsANewerOne) {
  Connect(kA);
  sessions_.OnStreamOpened(kA, kEpoch, At(500));
  sessions_.OnStreamBroken(kA, kEpoch, At(510));
  EXPECT_TRUE(sessions_.IsConnected(kA));
  EXPECT_EQ(sessions_.NextDeadline(), At(6000));
}

TEST_F(SessionsTest, StreamsThatBreakTogetherCauseNoEarlyEnds) {
  Connect(kA);
  Connect(kB);
  Connect(kC);
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  sessions_.OnStreamBroken(kB, kEpoch, At(1200));
  EXPECT_EQ(sessions_.NextDeadline(), At(6000));
  // Within the grace period after the break of B's stream, but not of A's.
  sessions_.OnStreamBroken(kC, kEpoch, At(1400));
  EXPECT_EQ(sessions_.NextDeadline(), At(6000));
  EXPECT_EQ(ExpiredAt(6000), (Brokers{kA, kB, kC}));
}

TEST_F(SessionsTest, StreamsThatBreakTogetherCountEvenIfTheFirstWasReopened) {
  Connect(kA);
  Connect(kB);
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  sessions_.Begin(kA, BrokerEpoch(9), At(1100));
  sessions_.OnStreamBroken(kB, kEpoch, At(1150));
  EXPECT_EQ(ExpiredAt(1400), Brokers());
}

TEST_F(SessionsTest, StreamsThatBreakSeparatelyEachCauseAnEarlyEnd) {
  Connect(kA);
  Connect(kB);
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  EXPECT_EQ(ExpiredAt(1200), Brokers{kA});
  sessions_.OnStreamBroken(kB, kEpoch, At(1201));
  EXPECT_EQ(ExpiredAt(1401), Brokers{kB});
}

TEST_F(SessionsTest, AfterAChangeOfControllerNoSessionEndsEarly) {
  sessions_.BeginAfterChangeOfController(kA, kEpoch, At(0));
  sessions_.OnStreamOpened(kA, kEpoch, At(50));
  sessions_.OnStreamBroken(kA, kEpoch, At(1000));
  EXPECT_EQ(ExpiredAt(5999), Brokers());
  EXPECT_EQ(ExpiredAt(6000), Brokers{kA});
  // After the full timeout, the grace period applies again.
  sessions_.BeginAfterChangeOfController(kB, kEpoch, At(0));
  sessions_.OnStreamOpened(kB, kEpoch, At(50));
  sessions_.OnHeartbeat(kB, kEpoch, At(5900));
  sessions_.OnStreamBroken(kB, kEpoch, At(5950));
  EXPECT_EQ(sessions_.NextDeadline(), At(6150));
}

TEST_F(SessionsTest, AfterThreeBreaksInFiveMinutesOnlyTheTimeoutApplies) {
  Connect(kA);
  for (int64_t ms : {1000, 2000}) {
    sessions_.OnStreamBroken(kA, kEpoch, At(ms));
    EXPECT_EQ(sessions_.NextDeadline(), At(ms + 200));
    sessions_.OnStreamOpened(kA, kEpoch, At(ms + 20));
    sessions_.OnHeartbeat(kA, kEpoch, At(ms + 20));
  }
  sessions_.OnStreamBroken(kA, kEpoch, At(3000));
  EXPECT_EQ(sessions_.NextDeadline(), At(8020));
  // A new incarnation starts without earlier breaks.
  sessions_.Begin(kA, BrokerEpoch(9), At(4000));
  sessions_.OnStreamOpened(kA, BrokerEpoch(9), At(4000));
  sessions_.OnStreamBroken(kA, BrokerEpoch(9), At(5000));
  EXPECT_EQ(sessions_.NextDeadline(), At(5200));
}

TEST_F(SessionsTest, BreaksOlderThanFiveMinutesAreForgotten) {
  Connect(kA);
  int64_t ms = 0;
  for (int i = 0; i < 5; ++i) {
    ms += 150'001;
    sessions_.OnHeartbeat(kA, kEpoch, At(ms));
    sessions_.OnStreamBroken(kA, kEpoch, At(ms));
    EXPECT_EQ(sessions_.NextDeadline(), At(ms + 200)) << i;
    sessions_.OnStreamOpened(kA, kEpoch, At(ms + 20));
  }
}

TEST_F(SessionsTest, EventsOfOtherIncarnationsAreIgnored) {
  Connect(kA);
  sessions_.OnStreamBroken(kA, BrokerEpoch(4), At(1000));
  EXPECT_TRUE(sessions_.IsConnected(kA));
  sessions_.OnStreamBroken(kB, kEpoch, At(1000));
  EXPECT_EQ(sessions_.NextDeadline(), At(6000));
}

TEST_F(SessionsTest, APausedProcessGetsItsSessionBackWhenItContinues) {
  Connect(kA);
  EXPECT_EQ(ExpiredAt(6000), Brokers{kA});
  EXPECT_FALSE(sessions_.IsConnected(kA))
      << "an open stream does not count after the session has ended";
  sessions_.OnHeartbeat(kA, kEpoch, At(9000));
  EXPECT_TRUE(sessions_.IsConnected(kA));
  EXPECT_EQ(sessions_.NextDeadline(), At(15000));
}

TEST_F(SessionsTest, SessionsEndInTheOrderOfTheirDeadlines) {
  Connect(kA, 20);
  Connect(kB, 10);
  EXPECT_EQ(ExpiredAt(7000), (Brokers{kB, kA}));
}

TEST_F(SessionsTest, ACleanStopHasNoGracePeriodAndDoesNotHideTheCrashOfAnotherBroker) {
  for (const BrokerId broker : {kA, kB}) Connect(broker);
  sessions_.OnStopAllowed(kA, kEpoch);
  EXPECT_EQ(ExpiredAt(999), Brokers());
  for (const BrokerId broker : {kA, kB}) sessions_.OnStreamBroken(broker, kEpoch, At(1000));
  EXPECT_EQ(ExpiredAt(1000), Brokers{kA});
  EXPECT_EQ(ExpiredAt(1200), Brokers{kB});
}

}  // namespace
}  // namespace conclave::controller
