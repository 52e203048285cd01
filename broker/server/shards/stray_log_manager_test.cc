#include "broker/server/shards/stray_log_manager.h"

#include <gtest/gtest.h>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

TEST(StrayLogManagerTest, ListsALogUntilItIsDeleted) {
  PartitionWorld world;
  world.Create(3);
  world.partitions.Erase(PartitionWorld::Id(3));
  const auto moved = world.directory->MoveToQuarantine("data/t-3", PartitionWorld::Id(3),
                                                       DataDirectory::Quarantine::kStray);
  StrayLogManager logs(world.directory, "/data", world.executor, world.background);
  EXPECT_FALSE(logs.is_loaded());
  logs.RefreshIfDue();
  world.RunFor(Duration::Seconds(1));
  v1::DirectoryDescription described;
  logs.AddList(described);
  EXPECT_TRUE(logs.is_loaded());
  ASSERT_EQ(described.stray_logs_size(), 1);
  const v1::StrayLog& listed = described.stray_logs(0);
  EXPECT_EQ(listed.path(), "/" + *moved);
  EXPECT_EQ(listed.topic(), "t");
  EXPECT_EQ(listed.partition(), 3);

  logs.Delete(listed.path(), [](const absl::Status& deleted) { EXPECT_TRUE(deleted.ok()); });
  world.RunFor(Duration::Seconds(1));
  EXPECT_FALSE(logs.Contains(listed.path()));
  EXPECT_FALSE(*world.fs->Exists(*moved));
}

}  // namespace
}  // namespace conclave::broker
