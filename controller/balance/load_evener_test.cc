#include "controller/balance/load_evener.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

class LoadEvenerTest : public ::testing::Test, protected TestCluster {};

TEST_F(LoadEvenerTest, ANewBrokerGetsItsShare) {
  for (int id = 1; id <= 5; ++id) AddBroker(id);
  for (int first = 0; first < 4; ++first)
    AddPartitions(15, {first + 1, (first + 1) % 4 + 1, (first + 2) % 4 + 1});
  ASSERT_TRUE(Settle());
  for (const auto& [broker, replicas] : Replicas()) EXPECT_NEAR(replicas, 36, 3) << broker;
  for (const auto& [broker, leaders] : Leaders()) EXPECT_NEAR(leaders, 12, 1) << broker;
  EXPECT_LE(copied, 36 * kGiB);
}

TEST_F(LoadEvenerTest, LeavesSmallDifferencesAndAReplicaThatWouldOnlySwapThem) {
  for (int id = 1; id <= 2; ++id) AddBroker(id);
  AddPartitions(1, {1}, 100 * kGiB);
  EXPECT_TRUE(Plan().moves.empty());
  AddPartitions(1, {2}, 90 * kGiB);
  EXPECT_TRUE(Plan().moves.empty());
}

TEST_F(LoadEvenerTest, SpreadsTrafficAlthoughTheBytesAreEven) {
  for (int id = 1; id <= 2; ++id) AddBroker(id);
  AddPartitions(20, {1}, kGiB, 10 << 20);
  AddPartitions(20, {2}, kGiB);
  ASSERT_TRUE(Settle());
  EXPECT_NEAR(SumByBroker(rates)[2] >> 20, 100, 10);
  EXPECT_NEAR(Replicas()[2], 20, 2);
}

TEST_F(LoadEvenerTest, FillsDirectoriesInProportionToTheirSizes) {
  AddBroker(1, "", 2, 1'000 * kGiB);
  capacities[Disk(1, 1)] = 3'000 * kGiB;
  AddPartitions(100, {1});
  ASSERT_TRUE(Settle());
  EXPECT_NEAR(BytesByDisk()[Disk(1, 0)] / kGiB, 25, 3);
}

}  // namespace

}  // namespace conclave::controller
