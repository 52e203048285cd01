#include "broker/partition/replica/local_partition_registry.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

using Ids = std::vector<PartitionId>;

DamagedLog Damaged(int32_t partition) {
  return {PartitionWorld::Identity(partition), "data/t", "a file is missing", std::nullopt};
}

TEST(LocalPartitionRegistryTest, APartitionIsInOneStateAtATime) {
  PartitionWorld world;
  LocalPartitionRegistry& partitions = world.partitions;
  partitions.SetCreating(PartitionWorld::Id(0));
  EXPECT_NE(partitions.FindCreation(PartitionWorld::Id(0)), nullptr);
  EXPECT_EQ(partitions.FindReplica(PartitionWorld::Id(0)), nullptr);

  world.Create(0);
  EXPECT_EQ(partitions.FindCreation(PartitionWorld::Id(0)), nullptr);
  EXPECT_NE(partitions.FindReplica(PartitionWorld::Id(0)), nullptr);
  EXPECT_EQ(partitions.replica_count(), 1u);

  partitions.SetDamaged(Damaged(0));
  EXPECT_EQ(partitions.FindReplica(PartitionWorld::Id(0)), nullptr);
  EXPECT_EQ(partitions.replica_count(), 0u);
  ASSERT_NE(partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  EXPECT_EQ(partitions.FindDamagedLog(PartitionWorld::Id(0))->what, "a file is missing");
  EXPECT_TRUE(partitions.HasDamagedLogs());

  partitions.Erase(PartitionWorld::Id(0));
  EXPECT_EQ(partitions.FindDamagedLog(PartitionWorld::Id(0)), nullptr);
  EXPECT_FALSE(partitions.HasDamagedLogs());
  EXPECT_EQ(partitions.Ids(), Ids());
}

TEST(LocalPartitionRegistryTest, AFailedCreationKeepsItsErrorUntilItSucceeds) {
  PartitionWorld world;
  LocalPartitionRegistry& partitions = world.partitions;
  partitions.SetCreationFailed(PartitionWorld::Id(0),
                               MakeError(v1::OUT_OF_RESOURCES, "the disk is full"));
  partitions.SetCreating(PartitionWorld::Id(0));
  EXPECT_EQ(ErrorCodeOf(partitions.FindCreation(PartitionWorld::Id(0))->error),
            v1::OUT_OF_RESOURCES);
  EXPECT_EQ(partitions.Troubled(), Ids{PartitionWorld::Id(0)});
  world.Create(0);
  EXPECT_EQ(partitions.Troubled(), Ids());
}

TEST(LocalPartitionRegistryTest, VisitsReplicasInTheOrderOfTheirIds) {
  PartitionWorld world;
  for (const int32_t partition : {2, 0, 1}) world.Create(partition);
  world.partitions.SetDamaged(Damaged(3));
  Ids visited;
  world.partitions.ForEachReplica(
      [&visited](const Replica& replica) { visited.push_back(replica.id()); });
  EXPECT_EQ(visited, (Ids{PartitionWorld::Id(0), PartitionWorld::Id(1), PartitionWorld::Id(2)}));
  EXPECT_EQ(world.partitions.NextReplica(PartitionWorld::Id(0))->id(), PartitionWorld::Id(1));
  EXPECT_EQ(world.partitions.NextReplica(PartitionWorld::Id(2)), nullptr);
  EXPECT_EQ(world.partitions.PartitionsOf(PartitionWorld::Id(0).topic).size(), 4u);
}

TEST(LocalPartitionRegistryTest, TakeReplicasLeavesTheOtherStates) {
  PartitionWorld world;
  world.Create(0);
  world.partitions.SetDamaged(Damaged(1));
  EXPECT_EQ(world.partitions.TakeReplicas().size(), 1u);
  EXPECT_EQ(world.partitions.FindReplica(PartitionWorld::Id(0)), nullptr);
  EXPECT_EQ(world.partitions.Ids(), Ids{PartitionWorld::Id(1)});
}

}  // namespace
}  // namespace conclave::broker
