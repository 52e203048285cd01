#include "broker/partition/lifecycle/directory_startup.h"

#include <gtest/gtest.h>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

TEST(DirectoryStartupTest, KeepsThePartitionsOfAllShards) {
  for (const bool has_damage : {false, true}) {
    PartitionWorld world;
    DirectoryStartup start(world.directory);
    start.AddShard({{PartitionWorld::Identity(0)}}, has_damage);
    start.AddShard({{PartitionWorld::Identity(1)}}, false);
    ASSERT_TRUE(start.Finish(BrokerEpoch(7)).ok());
    ASSERT_TRUE(start.Finish(BrokerEpoch(7)).ok());
    const PartitionWorld next(world.TakeDiskAfterCrash());
    EXPECT_EQ(next.directory->missing().size(), 2u);
    EXPECT_EQ(next.directory->is_same_boot(), !has_damage);
  }
}

}  // namespace

}  // namespace conclave::broker
