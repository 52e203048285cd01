#include "broker/partition/replica/partition_hash_map.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

PartitionId PartitionOf(uint64_t topic, int32_t index) {
  return {TopicId::FromRandom(topic, topic), PartitionIndex(index)};
}

TEST(PartitionHashMapTest, FindsValuesByTheirId) {
  PartitionHashMap<int> table;
  EXPECT_TRUE(table.empty());
  EXPECT_EQ(table.Find(PartitionOf(1, 0)), nullptr);
  table[PartitionOf(1, 0)] = 10;
  table[PartitionOf(1, 1)] = 11;
  table[PartitionOf(2, 0)] = 20;
  EXPECT_EQ(*table.Find(PartitionOf(1, 1)), 11);
  EXPECT_EQ(*table.Find(PartitionOf(2, 0)), 20);
  table.Erase(PartitionOf(1, 1));
  EXPECT_EQ(table.Find(PartitionOf(1, 1)), nullptr);
  EXPECT_TRUE(table.Contains(PartitionOf(1, 0)));
  EXPECT_FALSE(table.Contains(PartitionOf(1, 1)));
  table.Clear();
  EXPECT_TRUE(table.empty());
}

TEST(PartitionHashMapTest, ListsTheIdsInOrder) {
  PartitionHashMap<int> table;
  std::vector<PartitionId> expected;
  for (int32_t index = 0; index < 1000; ++index) expected.push_back(PartitionOf(1, index));
  expected.push_back(PartitionOf(2, 0));
  for (auto id = expected.rbegin(); id != expected.rend(); ++id) table[*id] = 0;
  EXPECT_EQ(table.Ids(), expected);
}

}  // namespace
}  // namespace conclave::broker
