#include "broker/partition/lifecycle/replica_opener.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "broker/log/changes/segment_budget.h"
#include "broker/log/testing/log_testing.h"
#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

TEST(ReplicaOpenerTest, LogsAvoidSmallSegmentsOnADiskWithFewInodes) {
  struct DiskWithFewInodes : SimFileSystem {
    absl::StatusOr<Inodes> CountInodes(const std::string&) override { return Inodes{1000, 200}; }
  };
  auto disk = std::make_unique<DiskWithFewInodes>();
  ASSERT_TRUE(disk->CreateDirectory("data").ok());
  PartitionWorld world(std::move(disk));
  log::PartitionLog& log = world.Create(0).log();
  log.SetConfig(log_testing::SmallSegments());
  world.opener.space().SetMinBytes(1);
  world.opener.space().Refresh();
  world.opener.UpdateSegmentBudget();
  for (int i = 0; i < 20; ++i) log_testing::Append(log, {.value_bytes = 1500});
  EXPECT_EQ(log.segment_count(), log::SegmentBudget::kSegmentsOfEachLog);
}

}  // namespace
}  // namespace conclave::broker
