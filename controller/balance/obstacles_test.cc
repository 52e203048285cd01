#include "controller/balance/obstacles.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

using ::testing::HasSubstr;

TEST(ObstaclesTest, NamesTheDiskLimitThatAppliesToTheGoal) {
  TestCluster cluster;
  cluster.AddBroker(1);
  const auto cause_for = [&](v1::MoveReason reason) {
    Obstacles obstacles;
    obstacles.Add(reason, BrokerId(1), Obstacles::Cause::kNoRoom);
    return obstacles.Describe(cluster.metadata, {}).at(0).cause();
  };
  EXPECT_THAT(cause_for(v1::MOVE_REASON_REPAIR), HasSubstr("limit of 95 %,"));
  for (const auto reason : {v1::MOVE_REASON_DECOMMISSION, v1::MOVE_REASON_RACKS})
    EXPECT_THAT(cause_for(reason), HasSubstr("limit of 80 %,"));
  for (const auto reason : {v1::MOVE_REASON_FULL_DISK, v1::MOVE_REASON_LOAD})
    EXPECT_THAT(cause_for(reason), HasSubstr("limit of 75 % (balance.disk.max.percent minus 5),"));
}

}  // namespace

}  // namespace conclave::controller
