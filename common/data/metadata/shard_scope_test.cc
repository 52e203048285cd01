#include "common/data/metadata/shard_scope.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave {
namespace {

TEST(ShardScopeTest, TheLeadersOfABrokerAreSpreadEvenly) {
  const TopicId topic = TopicId::FromRandom(7, 9);
  for (const int shards : {2, 3, 8}) {
    for (const int brokers : {1, 2, 3, 6}) {
      std::vector<int> counts(static_cast<size_t>(shards));
      for (int i = 0; i < 24 * shards; ++i)
        ++counts.at(
            static_cast<size_t>(ShardInDirectory({topic, PartitionIndex(i * brokers)}, shards)));
      for (const int count : counts) EXPECT_NEAR(count, 24, 3) << shards << " " << brokers;
    }
  }
}

TEST(ShardScopeTest, ShardsAreNumberedInTheOrderOfTheDirectories) {
  const auto directory = [](uint64_t number) { return DirectoryId::FromRandom(1, number); };
  Broker broker;
  broker.id = BrokerId(1);
  broker.directories = {
      {directory(1), "a", 3}, {directory(2), "b", 0, true}, {directory(3), "c", 1}};
  const PartitionId id{TopicId::FromRandom(7, 9), PartitionIndex(0)};
  Partition partition;
  EXPECT_EQ(ShardOfReplica(broker, id, partition), std::nullopt);
  partition.replicas = {{broker.id, directory(2)}};
  EXPECT_EQ(ShardOfReplica(broker, id, partition), std::nullopt);
  partition.replicas = {{broker.id, directory(3)}};
  EXPECT_EQ(ShardOfReplica(broker, id, partition), 3);
  EXPECT_TRUE((ShardScope{broker.id, directory(3)}.IsAssigned(id, &partition)));
  EXPECT_FALSE((ShardScope{broker.id, directory(1)}.IsAssigned(id, &partition)));
}

}  // namespace

}  // namespace conclave
