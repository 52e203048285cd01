#include "broker/partition/lifecycle/producer_expiry.h"

#include <gtest/gtest.h>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

TEST(OffsetAgeTrackerTest, ReturnsTheHighWatermarkOfThePast) {
  OffsetAgeTracker aged(Duration::Seconds(160));
  for (int second = 0; second < 400; ++second) {
    aged.Update(Offset(second), MonotonicTime() + Duration::Seconds(second));
    EXPECT_EQ(aged.offset(), Offset(std::max(second - 160, 0) / 10 * 10));
  }
}

class ProducerExpiryTest : public testing::Test {
 protected:
  void Pass(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      world_.RunFor(Duration::Seconds(1));
      expiry_.Tick(world_.clock.Now());
    }
  }
  void AddProducers(Replica& replica, int first, int count) {
    for (int id = first; id < first + count; ++id)
      world_.AppendCommitted(replica, 1, {.producer_id = id});
  }
  static bool Knows(const Replica& replica, int id) {
    return replica.log().producers().producers().contains(ProducerId(id));
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  const ProducerExpiry::Options options_{
      .expiration = Duration::Seconds(100), .max_entries = 20, .shards = 2};
  ProducerExpiry expiry_{options_, world_.partitions};
};

TEST_F(ProducerExpiryTest, OnlyAnIdleProducerExpires) {
  AddProducers(replica_, 1, 2);
  Pass(99);
  EXPECT_TRUE(Knows(replica_, 1));
  world_.AppendCommitted(replica_, 1, {.producer_id = 2, .sequence = 1});
  Pass(20);
  EXPECT_FALSE(Knows(replica_, 1));
  EXPECT_TRUE(Knows(replica_, 2));
  EXPECT_EQ(expiry_.counters().expired, 1u);
  EXPECT_EQ(expiry_.counters().entries, 1);
}

TEST_F(ProducerExpiryTest, AProducerWithAnUncommittedBatchStays) {
  AddProducers(replica_, 1, 1);
  const Buffer batch = log_testing::MakeBatch({.producer_id = 2});
  ASSERT_TRUE(replica_.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  Pass(300);
  EXPECT_TRUE(Knows(replica_, 2));
}

TEST_F(ProducerExpiryTest, TheLimitRemovesTheOldestProducersOfTheFullestReplica) {
  Replica& quiet = world_.Create(1);
  AddProducers(quiet, 100, 3);
  AddProducers(replica_, 0, 30);
  Pass(1);
  EXPECT_TRUE(Knows(quiet, 100));
  EXPECT_FALSE(Knows(replica_, 14));
  EXPECT_TRUE(Knows(replica_, 15));
  EXPECT_EQ(expiry_.counters().evicted, 15u);
  EXPECT_EQ(expiry_.crowded_partition(), "t-0");
  Pass(3600);
  EXPECT_EQ(expiry_.crowded_partition(), "");
}

TEST_F(ProducerExpiryTest, AShardMayUseTheRoomOfOthersAndAlwaysKeepsItsShare) {
  AddProducers(replica_, 0, 20);
  Pass(5);
  EXPECT_EQ(expiry_.counters().entries, 20);
  *options_.all_entries += 1'000;
  Pass(5);
  EXPECT_EQ(expiry_.counters().entries, 9);
}

}  // namespace
}  // namespace conclave::broker
