#include "tools/schemas/failure_cache.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools::schemas {

namespace {

TEST(FailureCacheTest, ForgetsAtTheExpiryAndAtItsLimit) {
  FailureCache cache;
  const MonotonicTime now;
  const MonotonicTime later = now + Duration::Seconds(1);
  cache.Add("a", absl::InternalError("bad"), later);
  EXPECT_FALSE(cache.Find("a", now).ok());
  EXPECT_TRUE(cache.Find("a", later).ok());
  for (size_t i = 0; i < FailureCache::kMaxEntries; ++i)
    cache.Add(std::to_string(i), absl::InternalError("bad"), later);
  EXPECT_TRUE(cache.Find("a", now).ok());
}

}  // namespace
}  // namespace conclave::tools::schemas
