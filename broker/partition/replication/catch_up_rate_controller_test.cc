#include "broker/partition/replication/catch_up_rate_controller.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

namespace conclave::broker {
namespace {

constexpr double kMiB = 1 << 20;

class CatchUpRateControllerTest : public testing::Test {
 protected:
  // Copies as fast as the pace and `most_mib` allow. `waited_ms` returns the time of a producer
  // from the speed of the copy; 0 means no producer. Returns the MiB per second.
  double Copy(int seconds, const std::function<double(double mib)>& waited_ms,
              double most_mib = 2000) {
    constexpr int kStepsPerSecond = 20;
    double total = 0;
    for (int step = 0; step < seconds * kStepsPerSecond; ++step) {
      now_ = now_ + Duration::Seconds(1) / kStepsPerSecond;
      const auto bytes =
          std::min(pace_.Allowance(now_), static_cast<size_t>(most_mib * kMiB / kStepsPerSecond));
      if (bytes > 0) pace_.Sent(bytes, now_);
      if (is_receiver_delayed_) pace_.ReceiverIsDelayed(now_);
      const double ms = waited_ms(static_cast<double>(bytes) / kMiB * kStepsPerSecond);
      if (ms > 0) pace_.Committed(Duration::Microseconds(static_cast<int64_t>(ms * 1000)), now_);
      total += static_cast<double>(bytes) / kMiB;
    }
    return total / seconds;
  }
  void ProduceWithoutCopy() {
    Copy(
        5, [](double) { return 1.0; }, /*most_mib=*/0);
  }

  MonotonicTime now_ = MonotonicTime() + Duration::Seconds(100);
  bool is_receiver_delayed_ = false;
  CatchUpRateController pace_;
};

TEST_F(CatchUpRateControllerTest, ABrokerWithoutProducersCopiesAtFullSpeed) {
  EXPECT_GT(Copy(10, [](double) { return 0.0; }), 1850);
}

TEST_F(CatchUpRateControllerTest, ACopyThatDelaysNobodyReachesItsFullSpeed) {
  ProduceWithoutCopy();
  Copy(10, [](double) { return 1.0; });
  EXPECT_NEAR(Copy(5, [](double) { return 1.0; }), 2000, 1);
  EXPECT_EQ(pace_.slowdown_time(), Duration());
}

TEST_F(CatchUpRateControllerTest, TheSpeedStaysWhereProducersBeginToSuffer) {
  ProduceWithoutCopy();
  // The producers wait 1.4 times as long at 100 MiB/s.
  const double mib = Copy(300, [](double mib) { return 1 + mib / 250; });
  EXPECT_GT(mib, 65);
  EXPECT_LT(mib, 100);
}

TEST_F(CatchUpRateControllerTest, TheSpeedDoesNotFallBelowTheFloor) {
  pace_.SetFloor(20 << 20);
  ProduceWithoutCopy();
  Copy(1, [](double) { return 50.0; });
  EXPECT_NEAR(Copy(5, [](double) { return 50.0; }), 20, 1);
  EXPECT_GE(pace_.slowdown_time(), Duration::Seconds(5));
}

TEST_F(CatchUpRateControllerTest, TheWaitAfterALargeBatchCountsAsASlowdown) {
  pace_.SetFloor(64 << 10);
  ProduceWithoutCopy();
  pace_.Sent(1'000 << 20, now_);
  EXPECT_EQ(Copy(3, [](double) { return 1.0; }), 0);
  EXPECT_GE(pace_.slowdown_time(), Duration::Seconds(3) - CatchUpRateController::kPeriod);
}

TEST_F(CatchUpRateControllerTest,
       ADelayDuringTheWaitAfterALargeBatchDoesNotDropTheLimitToTheFloor) {
  pace_.SetFloor(64 << 10);
  Copy(1, [](double) { return 0.0; });
  pace_.Sent(1'000 << 20, now_);
  Copy(1, [](double) { return 0.0; });
  pace_.ReceiverIsDelayed(now_);
  EXPECT_GT(Copy(3, [](double) { return 1.0; }), 50);
}

TEST_F(CatchUpRateControllerTest, TheProducersOfAReceiverSlowTheCopyDown) {
  Copy(2, [](double) { return 0.0; });
  is_receiver_delayed_ = true;
  Copy(4, [](double) { return 0.0; });
  EXPECT_NEAR(Copy(2, [](double) { return 0.0; }), CatchUpRateController::kDefaultFloor / kMiB, 1);
}

TEST_F(CatchUpRateControllerTest, AReceiverReportsOnlyADelayDuringACopy) {
  ProduceWithoutCopy();
  pace_.Committed(Duration::Seconds(1), now_);
  EXPECT_FALSE(pace_.AreProducersDelayed(now_ = now_ + CatchUpRateController::kPeriod));
  pace_.Received(now_);
  pace_.Committed(Duration::Seconds(1), now_);
  EXPECT_TRUE(pace_.AreProducersDelayed(now_ = now_ + CatchUpRateController::kPeriod));
  EXPECT_FALSE(pace_.AreProducersDelayed(now_ + CatchUpRateController::kPeriod));
}

}  // namespace
}  // namespace conclave::broker
