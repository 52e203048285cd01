#include "common/security/access/rate_buckets.h"

#include <gtest/gtest.h>

namespace conclave::security {
namespace {

TEST(RateBucketsTest, DebtIsPaidAtTheRateAndFullBucketsAreForgotten) {
  RateBuckets<int> buckets;
  const MonotonicTime start;
  EXPECT_EQ(buckets.Take(0, {100, 50}, 50, start), Duration());
  EXPECT_EQ(buckets.Take(0, {100, 50}, 200, start), Duration::Seconds(2));
  EXPECT_EQ(buckets.Take(0, {100, 50}, 0, start + Duration::Seconds(1)), Duration::Seconds(1));
  for (int key = 1; key < 10'000; ++key)
    buckets.Take(key, {100, 50}, 1, start + Duration::Seconds(key));
  EXPECT_LE(buckets.size(), 1024u);
}

}  // namespace

}  // namespace conclave::security
