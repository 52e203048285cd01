#include "broker/server/share/share_read_cache.h"

#include "broker/server/share/share_testing.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using ShareReadCacheTest = ShareTest;

TEST_F(ShareReadCacheTest, ReadsOnceAndFreesUnusedRuns) {
  Append(0, 5);
  ShareReadCache cache(shares_, {PartitionWorld::Id(0), "g", Offset()}, [] {});
  EXPECT_EQ(*cache.Find(Offset(0), false, false), nullptr);
  RunMilliseconds(10);
  EXPECT_NE(*cache.Find(Offset(4), false, true), nullptr);
  EXPECT_EQ(world_.reads.finished(), 1u);
  cache.DropUnused();
  EXPECT_GT(shares_.cached_bytes, 0u);
  cache.DropUnused();
  EXPECT_EQ(shares_.cached_bytes, 0u);
}

}  // namespace
}  // namespace conclave::broker
