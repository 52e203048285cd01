#include "broker/partition/replication/replication_reader.h"

#include <gtest/gtest.h>

#include <vector>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {

namespace {

class ReplicationReaderTest : public testing::Test {
 protected:
  static constexpr int kPartitions = ReplicationReader::kMaxFileReads + 2;

  ReplicationReaderTest() {
    for (int i = 0; i < kPartitions; ++i) world_.AppendCommitted(world_.Create(i), 1);
    for (int i = 0; i < kPartitions; ++i) EXPECT_FALSE(Read(i));
    world_.RunFor(Duration::Milliseconds(1));
  }

  // Returns true if the records are there.
  bool Read(int partition) {
    const Replica& replica = *world_.partitions.FindReplica(PartitionWorld::Id(partition));
    return reads_.Read(replica, Offset(0), 1 << 20, Offset(1))->has_value();
  }

  PartitionWorld world_;
  std::vector<int> ready_;
  ReplicationReader reads_{world_.reads, {"follower"}, [this](const PartitionId& id) {
                             ready_.push_back(id.index.value());
                           }};
};

TEST_F(ReplicationReaderTest, OnlyAFewPartitionsReadAtOnceAndTheOthersTakeTurns) {
  EXPECT_EQ(std::exchange(ready_, {}), (std::vector{0, 1, 2, 3}));
  EXPECT_TRUE(Read(0));
  EXPECT_FALSE(Read(0));
  EXPECT_EQ(std::exchange(ready_, {}), std::vector{4});
  EXPECT_FALSE(Read(4));
  world_.RunFor(Duration::Milliseconds(1));
  EXPECT_EQ(std::exchange(ready_, {}), std::vector{4});
  EXPECT_TRUE(Read(4));
  EXPECT_EQ(ready_, std::vector{5});
}

TEST_F(ReplicationReaderTest, AForgottenPartitionPassesItsTurnOn) {
  ready_.clear();
  reads_.Forget(PartitionWorld::Id(4));
  reads_.Forget(PartitionWorld::Id(0));
  EXPECT_EQ(ready_, std::vector{5});
}

}  // namespace

}  // namespace conclave::broker
