#include "broker/partition/replica/partition_reader.h"

#include <gtest/gtest.h>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

TEST(PartitionReaderTest, ReadsOnlyTheRecordsAfterADeletion) {
  PartitionWorld world;
  Replica& replica = world.Create(0);
  world.AppendCommitted(replica, 3);
  ReplicaHandle(world.pending, &replica)
      ->requests()
      .RemoveRecords(Offset(1), [](const absl::Status&) {});
  world.RunFor(Duration::Milliseconds(1));
  const PartitionReader reader = replica.reader();
  EXPECT_EQ(reader.start(), Offset(1));
  EXPECT_EQ(reader.local_start(), Offset(1));
  EXPECT_EQ(reader.EpochOf(Offset(2)), LeaderEpoch(1));
  EXPECT_EQ(ErrorCodeOf(reader.BeginRead(Offset(0), 1000, reader.end()).status()),
            v1::OFFSET_OUT_OF_RANGE);
  EXPECT_EQ(reader.BeginRead(Offset(1), 1000, reader.end())->Read(1000)->next_offset, Offset(3));
}

}  // namespace
}  // namespace conclave::broker
