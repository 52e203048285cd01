#include "broker/partition/replica/dirty_replica_queue.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

using Ids = std::vector<PartitionId>;

class DirtyReplicaQueueTest : public testing::Test {
 protected:
  PartitionWorld world_;
  std::vector<Ids> processed_;
  DirtyReplicaQueue pending_{world_.executor,
                             [this](const Ids& ids) { processed_.push_back(ids); }};
};

TEST_F(DirtyReplicaQueueTest, OneTaskProcessesAllChangesThatWereMadeBeforeIt) {
  Replica& first = world_.Create(0);
  Replica& second = world_.Create(1);
  world_.RunFor(Duration::Seconds(1));
  pending_.Add(second);
  pending_.Add(first);
  pending_.Add(second);
  EXPECT_TRUE(processed_.empty());
  world_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(processed_.size(), 1u);
  EXPECT_EQ(processed_[0], (Ids{second.id(), first.id()}));
}

TEST_F(DirtyReplicaQueueTest, AHandleAddsItsReplicaWhenItIsDestroyed) {
  Replica& replica = world_.Create(0);
  world_.RunFor(Duration::Seconds(1));
  {
    ReplicaHandle handle(pending_, &replica);
    EXPECT_TRUE(handle);
    EXPECT_EQ(handle->id(), replica.id());
    const ReplicaHandle moved = std::move(handle);
    world_.RunFor(Duration::Seconds(1));
    EXPECT_TRUE(processed_.empty()) << "the handle still exists";
  }
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(processed_, std::vector<Ids>{Ids{replica.id()}});
}

TEST_F(DirtyReplicaQueueTest, AnEmptyHandleDoesNothing) {
  { const ReplicaHandle handle(pending_, nullptr); }
  world_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(processed_.empty());
}

}  // namespace
}  // namespace conclave::broker
