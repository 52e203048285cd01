#include "broker/partition/replica/file_change_planner.h"

#include <gtest/gtest.h>

#include "broker/partition/replica/pending_truncation.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/types/ids.h"

namespace conclave::broker {
namespace {

TEST(FileChangePlannerTest, QueuesAChangeOnceAndInOneLane) {
  using Lane = FileWorkQueue::Lane;
  PartitionWorld world;
  Replica& replica = world.Create(0);
  world.AppendCommitted(replica, 3);
  FileChangePlanner& planner = replica.file_changes();
  EXPECT_FALSE(planner.TryQueue(Lane::kRemovals));
  replica.EndRole();
  replica.Truncate(PendingTruncation::Reset(Offset(9), {}));
  EXPECT_FALSE(planner.TryQueue(Lane::kAppends));
  EXPECT_TRUE(planner.TryQueue(Lane::kRemovals));
  EXPECT_FALSE(planner.TryQueue(Lane::kRemovals));
  ASSERT_TRUE(planner.Begin(Lane::kRemovals).value().RunNow().ok());
  EXPECT_FALSE(replica.is_truncating());
  EXPECT_EQ(replica.high_watermark(), Offset(9));
}

}  // namespace
}  // namespace conclave::broker
