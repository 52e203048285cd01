#include "broker/server/share/share_read_cache.h"

#include "broker/server/share/share_testing.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using ShareReadCacheTest = ShareTest;
using Purpose = ShareReadCache::Purpose;

TEST_F(ShareReadCacheTest, ReadsOnceAndFreesUnusedRuns) {
  Append(0, 5);
  ShareReadCache cache(shares_, {PartitionWorld::Id(0), "g", Offset()}, [] {});
  EXPECT_EQ(*cache.Find(Offset(0), false, Purpose::kNewRecords), nullptr);
  RunMilliseconds(10);
  EXPECT_NE(*cache.Find(Offset(4), false, Purpose::kRetry), nullptr);
  EXPECT_EQ(world_.reads.finished(), 1u);
  cache.DropUnused();
  EXPECT_GT(shares_.cached_bytes, 0u);
  cache.DropUnused();
  EXPECT_EQ(shares_.cached_bytes, 0u);
}

TEST_F(ShareReadCacheTest, ARetryFromTheBucketStaysUntilItHasBeenUsed) {
  Append(0, 5);
  ShareReadCache cache(shares_, {PartitionWorld::Id(0), "g", Offset()}, [] {});
  EXPECT_EQ(*cache.Find(Offset(0), false, Purpose::kRetryFromBucket), nullptr);
  RunMilliseconds(10);
  cache.Trim();
  for (int i = 0; i < 3; ++i) cache.DropUnused();
  EXPECT_NE(*cache.Find(Offset(0), false, Purpose::kRetryFromBucket), nullptr);
  for (int i = 0; i < 2; ++i) cache.DropUnused();
  EXPECT_EQ(shares_.cached_bytes, 0u);
}

}  // namespace
}  // namespace conclave::broker
