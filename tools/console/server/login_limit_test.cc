#include "tools/console/server/login_limit.h"

#include <gtest/gtest.h>

namespace conclave::tools::console {

namespace {

TEST(LoginLimitTest, LimitsOnlyTheFailuresOfOneUserFromOneAddress) {
  LoginLimit limit;
  const MonotonicTime now;
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(limit.BeginAttempt("stranger", "ada", now).ok(), i < 8);
    EXPECT_TRUE(limit.BeginAttempt("office", "ada", now).ok());
    limit.Forgive("office", "ada", now);
  }
  EXPECT_TRUE(limit.BeginAttempt("stranger", "bob", now).ok());
  EXPECT_TRUE(limit.BeginAttempt("stranger", "ada", now + Duration::Seconds(6)).ok());
}

TEST(LoginLimitTest, ManyAddressesTogetherStayBelowTheLimitOfTheBrokers) {
  LoginLimit limit;
  int guesses = 0;
  for (int second = 0; second < 100; ++second) {
    const MonotonicTime now = MonotonicTime() + Duration::Seconds(second);
    for (int i = 0; i < 16; ++i) guesses += limit.BeginAttempt(std::to_string(i), "ada", now).ok();
    EXPECT_TRUE(limit.BeginAttempt("office", "ada", now).ok());
    limit.Forgive("office", "ada", now);
  }
  EXPECT_EQ(guesses, 16 + 10 + 98);
}

}  // namespace

}  // namespace conclave::tools::console
