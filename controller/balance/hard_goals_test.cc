#include "controller/balance/hard_goals.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

using ::testing::HasSubstr;

class HardGoalsTest : public ::testing::Test, protected TestCluster {
 protected:
  void AddBrokers(const std::vector<std::string>& racks) {
    for (size_t i = 0; i < racks.size(); ++i) AddBroker(static_cast<int>(i) + 1, racks[i]);
  }
};

TEST_F(HardGoalsTest, ReplacesOnlyABrokerThatIsGoneAndKeepsItsRack) {
  AddBrokers({"a", "b", "c", "a", "c"});
  AddPartitions(4, {1, 2, 3});
  Stop(3, /*is_gone=*/false);
  EXPECT_TRUE(Plan().moves.empty());
  EXPECT_THAT(WhyBlocked(v1::MOVE_REASON_LOAD), HasSubstr("broker 3"));
  Stop(3, /*is_gone=*/true);
  EXPECT_EQ(Plan().moves.at(0).reason, v1::MOVE_REASON_REPAIR);
  ASSERT_TRUE(Settle());
  EXPECT_EQ(Replicas()[3], 0u);
  EXPECT_EQ(Replicas()[5], 4u);
}

TEST_F(HardGoalsTest, NeverTouchesAPartitionWithoutALeader) {
  AddBrokers({"", ""});
  AddPartitions(1, {1});
  Stop(1, /*is_gone=*/true);
  EXPECT_TRUE(Plan().moves.empty());
  EXPECT_THAT(WhyBlocked(v1::MOVE_REASON_REPAIR), HasSubstr("no leader"));
}

TEST_F(HardGoalsTest, OnlyAnOperatorGivesUpAReplicaThatMayHaveMoreRecords) {
  AddBrokers({"", "", ""});
  AddPartitions(1, {1, 2});
  Stop(2, /*is_gone=*/true);
  partitions().Edit(0).not_compared = {BrokerId(2)};
  EXPECT_TRUE(Plan().moves.empty());
  Decommission(2);
  EXPECT_EQ(Plan().moves.size(), 1u);
}

TEST_F(HardGoalsTest, ReplicasPlacedByHandMoveOnlyForARepairOrADecommission) {
  AddBrokers({"a", "a", "b"});
  AddPartitions(6, {1, 2});
  for (size_t i = 0; i < partitions().size(); ++i) partitions().Edit(i).is_placed_by_hand = true;
  EXPECT_TRUE(Plan().moves.empty());
  EXPECT_THAT(WhyBlocked(v1::MOVE_REASON_RACKS), HasSubstr("by hand"));
  Decommission(2);
  ASSERT_TRUE(Settle());
  EXPECT_EQ(Replicas()[3], 6u);
}

TEST_F(HardGoalsTest, SpreadsAPartitionOverAllRacks) {
  AddBrokers({"a", "a", "a", "b", "c"});
  AddPartitions(1, {1, 2, 3});
  ASSERT_TRUE(Settle());
  EXPECT_TRUE(partitions()[0].HasReplica(BrokerId(4)) && partitions()[0].HasReplica(BrokerId(5)));
  EXPECT_EQ(copied, 2 * kGiB);
}

TEST_F(HardGoalsTest, RelievesAFullDiskAndFillsNoOther) {
  AddBroker(1, "", 1, 100 * kGiB);
  AddBroker(2, "", 1, 20 * kGiB);
  AddPartitions(90, {1});
  ASSERT_TRUE(Settle());
  EXPECT_LE(BytesByDisk()[Disk(1)], 80 * kGiB);
  EXPECT_LE(BytesByDisk()[Disk(2)], 16 * kGiB);
  AddPartitions(20, {1});
  ASSERT_TRUE(Settle());
  EXPECT_LE(BytesByDisk()[Disk(2)], 16 * kGiB);
  EXPECT_THAT(WhyBlocked(v1::MOVE_REASON_FULL_DISK), HasSubstr("75 %"));
}

TEST_F(HardGoalsTest, ADirectoryIsEmptiedAfterAnotherMoveOfItsPartition) {
  for (int id = 1; id <= 2; ++id) AddBroker(id, "", 2);
  AddPartitions(1, {1, 2});
  partitions().Edit(0).move = {.future = PartitionReplica{BrokerId(2), Disk(2, 1)}};
  Decommission(1, Disk(1, 0));
  EXPECT_THAT(WhyBlocked(v1::MOVE_REASON_DECOMMISSION), HasSubstr("other moves"));
}

TEST_F(HardGoalsTest, TheBrokerWithTheGreatestIdMovesNothingBetweenItsDirectories) {
  AddBroker(INT32_MAX, "", 2);
  AddPartitions(4, {INT32_MAX});
  EXPECT_TRUE(Plan().moves.empty());
}

TEST_F(HardGoalsTest, ADecommissionedDirectoryIsEmptiedWithinItsBroker) {
  AddBroker(1, "", 2);
  AddBroker(2);
  AddPartitions(4, {1, 2});
  Decommission(1, Disk(1, 0));
  for (const PlannedMove& move : Plan().moves) EXPECT_TRUE(move.is_within_broker);
  ASSERT_TRUE(Settle());
  EXPECT_EQ(BytesByDisk()[Disk(1, 1)], 4 * kGiB);
}

TEST_F(HardGoalsTest, OnlyAMissingReplicaMayFillADiskAboveTheLimit) {
  AddBrokers({"", ""});
  AddBroker(3, "", 1, 100 * kGiB);
  AddPartitions(1, {1, 3}, 82 * kGiB);
  AddPartitions(2, {1, 2}, 10 * kGiB);
  // The plan also moves a leadership, which copies nothing.
  const auto copies = [this] {
    size_t count = 0;
    for (const auto& move : Plan().moves) count += move.copies.size();
    return count;
  };
  Decommission(2);
  EXPECT_EQ(copies(), 0u);
  Stop(2, /*is_gone=*/true);
  EXPECT_EQ(copies(), 1u);
  EXPECT_THAT(WhyBlocked(v1::MOVE_REASON_DECOMMISSION), HasSubstr("limit of 95 %"));
}

TEST_F(HardGoalsTest, ARepairUsesAFullDiskOnlyIfNoOtherHasRoom) {
  AddBrokers({"", ""});
  AddBroker(3, "", 1, 100 * kGiB);
  AddPartitions(1, {1, 2}, 85 * kGiB);
  Stop(2, /*is_gone=*/true);
  EXPECT_EQ(Plan().moves.at(0).copies.at(0).broker, BrokerId(3));
  AddBroker(4);
  EXPECT_EQ(Plan().moves.at(0).copies.at(0).broker, BrokerId(4));
}

}  // namespace

}  // namespace conclave::controller
