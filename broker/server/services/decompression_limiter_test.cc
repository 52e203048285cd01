#include "broker/server/services/decompression_limiter.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

// Returns how many of 100 such batches in a row are admitted.
int AdmittedInARow(size_t bytes, int milliseconds) {
  DecompressionLimiter limiter;
  MonotonicTime now;
  int count = 0;
  for (; count < 100 && limiter.Admit("a", now).ok(); ++count) {
    now = now + Duration::Milliseconds(milliseconds);
    limiter.Charge("a", bytes, Duration::Milliseconds(milliseconds), now);
  }
  EXPECT_EQ(limiter.Admit("b", now), absl::OkStatus());
  EXPECT_EQ(limiter.Admit("a", now + Duration::Seconds(2)), absl::OkStatus());
  return count;
}

TEST(DecompressionLimiterTest, RefusesOnlyAUserWhoseBatchesTakeFarLongerThanTheirSize) {
  EXPECT_EQ(AdmittedInARow(1 << 20, 100), 100);
  EXPECT_EQ(AdmittedInARow(20'000, 500), 4);
  EXPECT_EQ(AdmittedInARow(20'000, 60'000), 2);
}

}  // namespace
}  // namespace conclave::broker
