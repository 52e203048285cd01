#include "tools/console/server/sign_on_attempts.h"

#include <gmock/gmock.h>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::tools::console {
namespace {

TEST(SignOnAttemptsTest, AStateNeedsItsOwnRecentSecret) {
  SimScheduler scheduler;
  const SimClock clock(scheduler);
  const SignOnAttempts attempts(clock);
  const auto first = attempts.Begin();
  EXPECT_FALSE(attempts.Resume(attempts.Begin().secret, first.state).ok());
  EXPECT_FALSE(attempts.Resume("", "").ok());
  EXPECT_FALSE(SignOnAttempts(clock).Resume(first.secret, first.state).ok());
  EXPECT_EQ(attempts.Resume(first.secret, first.state).value().nonce, first.nonce);
  scheduler.RunFor(SignOnAttempts::kMaxAge);
  EXPECT_FALSE(attempts.Resume(first.secret, first.state).ok());
  EXPECT_FALSE(attempts.Resume("9" + first.secret, first.state).ok());
}

}  // namespace
}  // namespace conclave::tools::console
