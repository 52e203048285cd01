#include "tools/console/api/timestamp_cache.h"

#include <gtest/gtest.h>

namespace conclave::tools::console {

namespace {

TEST(TimestampCacheTest, RemembersUntilItIsFull) {
  TimestampCache cache;
  for (size_t offset = 0; offset < TimestampCache::kMaxEntries; ++offset)
    cache.Add({"id", 0, offset}, 7);
  EXPECT_EQ(cache.Find({"id", 0, 0}), 7);
  EXPECT_EQ(cache.Find({"id", 1, 0}), std::nullopt);
  cache.Add({"id", 1, 0}, 8);
  EXPECT_EQ(cache.Find({"id", 0, 0}), std::nullopt);
  EXPECT_EQ(cache.Find({"id", 1, 0}), 8);
}

}  // namespace

}  // namespace conclave::tools::console
