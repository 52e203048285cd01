#include "broker/partition/streams/move_limits.h"

#include <gtest/gtest.h>

#include "common/data/metadata/testing.h"

namespace conclave::broker {

namespace {

using metadata_testing::BatchOf;
using metadata_testing::TopicNumber;

// Returns a partition on brokers 1 and 2 that adds broker 3.
Partition Moving(v1::MoveReason reason, uint64_t limit) {
  Partition partition = metadata_testing::PartitionOn({1, 2, 3});
  partition.isr.pop_back();
  partition.adding = {BrokerId(3)};
  partition.move = {reason, limit, {BrokerId(1), BrokerId(2)}};
  return partition;
}

TEST(MoveLimitsTest, OnlyNewReplicasAreLimitedAndEqualLimitsAreShared) {
  BatchOf batch;
  batch.Cluster(ClusterId::FromRandom(1, 1));
  v1::FeatureLevelRecord& level = *batch.Add().mutable_feature_level();
  level.set_feature_level(kBalanceLevel);
  level.set_required_level(kBalanceLevel);
  for (int id = 1; id <= 3; ++id) batch.Register(id).Fenced(id, 1, false);
  Partition below_minimum = Moving(v1::MOVE_REASON_REPAIR, 0);
  below_minimum.isr.pop_back();
  batch.Topic(TopicNumber(1), "t");
  int index = 0;
  for (const Partition& partition :
       {Moving(v1::MOVE_REASON_OPERATOR, 1'000), Moving(v1::MOVE_REASON_OPERATOR, 1'000),
        Moving(v1::MOVE_REASON_LOAD, 0), below_minimum})
    batch.Whole(TopicNumber(1), index++, partition);
  MetadataImage image;
  ASSERT_EQ(image.Apply({LogIndex(1), Term(1)}, batch.batch()), absl::OkStatus());

  MoveLimits limits(image);
  const auto rate = [&](int partition, int broker) {
    return limits.RateOf({TopicNumber(1), PartitionIndex(partition)}, BrokerId(broker));
  };
  EXPECT_EQ(rate(0, 3), 500);
  EXPECT_EQ(rate(0, 2), std::nullopt);
  EXPECT_EQ(rate(2, 3), BalanceState::kDefaultBytesPerSecond);
  EXPECT_EQ(rate(3, 3), std::nullopt);
}

}  // namespace

}  // namespace conclave::broker
