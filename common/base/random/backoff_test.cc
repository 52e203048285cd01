#include "common/base/random/backoff.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(BackoffTest, DoublesUpToTheLimitUntilItIsReset) {
  Backoff backoff(Duration::Seconds(1), Duration::Seconds(5));
  for (const int seconds : {1, 2, 4, 5, 5}) EXPECT_EQ(backoff.Next(), Duration::Seconds(seconds));
  EXPECT_EQ(backoff.After(INT64_MAX), Duration::Seconds(5));
  backoff.Reset();
  EXPECT_EQ(backoff.Next(), Duration::Seconds(1));
}

}  // namespace
}  // namespace conclave
