#include "tools/cli/restart/waiter.h"

#include <gtest/gtest.h>

#include <sstream>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

// Each pause takes one second of a virtual clock.
class WaiterTest : public ::testing::Test, public Clock {
 protected:
  MonotonicTime Now() const override { return MonotonicTime() + Duration::Seconds(seconds_); }
  WallTime WallNow() const override { return {}; }
  absl::Status Pause() {
    ++seconds_;
    return pause_result_;
  }

  int seconds_ = 0;
  absl::Status pause_result_;
  std::ostringstream progress_;
  const Waiter waiter_{*this, Duration::Seconds(15), [this] { return Pause(); }, progress_};
};

TEST_F(WaiterTest, ReportsProgressAndGivesUpWithTheReason) {
  EXPECT_EQ(waiter_.WaitUntil("it is back", [] { return std::string("down"); }).message(),
            "gave up after waiting 15 s until it is back: down");
  EXPECT_EQ(
      progress_.str(),
      "  Waiting for 3 s until it is back: down\n  Waiting for 13 s until it is back: down\n");
}

TEST_F(WaiterTest, RepeatsOnlyAfterRetriableErrors) {
  const auto fail_twice = [this](v1::ErrorCode code) {
    return [this, code]() -> absl::StatusOr<std::string> {
      if (seconds_ < 2) return MakeError(code, "no");
      return "";
    };
  };
  EXPECT_FALSE(waiter_.WaitUntil("", fail_twice(v1::CLUSTER_AUTHORIZATION_FAILED)).ok());
  EXPECT_TRUE(waiter_.WaitUntil("", fail_twice(v1::NOT_CONTROLLER)).ok());
}

TEST_F(WaiterTest, APauseCanEndTheWait) {
  pause_result_ = absl::CancelledError("signal");
  EXPECT_EQ(waiter_.WaitUntil("", [] { return std::string("down"); }), pause_result_);
}

}  // namespace
}  // namespace conclave::tools
