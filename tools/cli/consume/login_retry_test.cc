#include "tools/cli/consume/login_retry.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

TEST(LoginRetryTest, RetriesEachSeriesOfRefusedLoginsForALimitedTime) {
  std::ostringstream warnings;
  LoginRetry retry(Duration::Seconds(10), warnings);
  const auto retries = [&](v1::ErrorCode code, int second) {
    return retry.ShouldRetry(MakeError(code, "no"), MonotonicTime() + Duration::Seconds(second));
  };
  EXPECT_FALSE(retries(v1::TOPIC_AUTHORIZATION_FAILED, 0));
  EXPECT_TRUE(retries(v1::AUTHENTICATION_FAILED, 0));
  EXPECT_TRUE(retries(v1::AUTHENTICATION_FAILED, 9));
  EXPECT_TRUE(retries(v1::AUTHENTICATION_FAILED, 100));
  EXPECT_FALSE(retries(v1::AUTHENTICATION_FAILED, 110));
  EXPECT_EQ(std::ranges::count(warnings.str(), '\n'), 2);
}

}  // namespace
}  // namespace conclave::tools
