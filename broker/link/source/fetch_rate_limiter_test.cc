#include "broker/link/source/fetch_rate_limiter.h"

#include "gmock/gmock.h"

namespace conclave::link {
namespace {

TEST(FetchRateLimiterTest, CallersWaitInTurnUntilTheRateChanges) {
  const MonotonicTime now = MonotonicTime() + Duration::Seconds(100);
  FetchRateLimiter limit;
  EXPECT_EQ(limit.Count(1 << 30, now), Duration());
  limit.SetRate(1000);
  EXPECT_EQ(limit.Count(1125, now), Duration::Seconds(1));
  limit.SetRate(1000);
  EXPECT_EQ(limit.Count(2000, now), Duration::Seconds(3));
  limit.SetRate(8000);
  EXPECT_EQ(limit.Count(1000, now), Duration());
}

}  // namespace
}  // namespace conclave::link
