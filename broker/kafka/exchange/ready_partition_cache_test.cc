#include "broker/kafka/exchange/ready_partition_cache.h"

#include <gtest/gtest.h>

namespace conclave::kafka {
namespace {

TEST(ReadyPartitionCacheTest, KnowsAPartitionUntilTheMetadataChanges) {
  ReadyPartitionCache cache;
  cache.Add("t", 0, LogIndex(5));
  EXPECT_TRUE(cache.Contains("t", 0, LogIndex(5)));
  EXPECT_FALSE(cache.Contains("t", 1, LogIndex(5)));
  EXPECT_FALSE(cache.Contains("t", 0, LogIndex(6)));
  cache.Add("t", 1, LogIndex(6));
  EXPECT_TRUE(cache.Contains("t", 1, LogIndex(6)));
  EXPECT_FALSE(cache.Contains("t", 0, LogIndex(6)));
}

TEST(ReadyPartitionCacheTest, IgnoresALateAnswerFromBeforeAMetadataChange) {
  ReadyPartitionCache cache;
  cache.Add("t", 0, LogIndex(6));
  cache.Add("t", 1, LogIndex(5));
  EXPECT_TRUE(cache.Contains("t", 0, LogIndex(6)));
  EXPECT_FALSE(cache.Contains("t", 1, LogIndex(6)));
}

}  // namespace
}  // namespace conclave::kafka
