#include "broker/partition/disk/shared_checkpoint_file.h"

#include <gtest/gtest.h>

#include "common/base/fs/sim_file_system.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {
namespace {

TEST(SharedCheckpointFileTest, AShardReplacesOnlyItsOwnOffsets) {
  SimFileSystem fs;
  ASSERT_TRUE(fs.CreateDirectory("data").ok());
  const TopicId topic = TopicId::FromRandom(1, 2);
  SharedCheckpointFile::Offsets stored;
  SharedCheckpointFile::Offsets of_second;
  for (int i = 0; i < 10; ++i) {
    stored[{topic, PartitionIndex(i)}] = Offset(i);
    if (ShardInDirectory({topic, PartitionIndex(i)}, 2) == 1)
      of_second[{topic, PartitionIndex(i)}] = Offset(i);
  }
  SharedCheckpointFile checkpoint(fs, "data", "offsets", stored, 2);
  fs.FailAppend(1);
  EXPECT_FALSE(checkpoint.Write(1, {}).ok());
  ASSERT_TRUE(checkpoint.Write(0, {}).ok());
  EXPECT_EQ(*log::OffsetCheckpoint(fs, "data", "offsets").Read(), of_second);
}

}  // namespace

}  // namespace conclave::broker
