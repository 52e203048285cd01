#include "broker/partition/replication/reassignment_rate_limits.h"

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

BatchOf ThreeBrokersAt(FeatureLevel level) {
  BatchOf batch;
  batch.Cluster(ClusterId::FromRandom(1, 1));
  v1::FeatureLevelRecord& record = *batch.Add().mutable_feature_level();
  record.set_feature_level(level);
  record.set_required_level(level);
  for (int id = 1; id <= 3; ++id) batch.Register(id).Fenced(id, 1, false);
  return batch;
}

TEST(ReassignmentRateLimitsTest, OnlyNewReplicasAreLimitedAndEqualLimitsAreShared) {
  BatchOf batch = ThreeBrokersAt(kBalanceLevel);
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

  ReassignmentRateLimits limits(image);
  const auto rate = [&](int partition, int broker) {
    return limits.RateOf({TopicNumber(1), PartitionIndex(partition)}, BrokerId(broker));
  };
  EXPECT_EQ(rate(0, 3), 500);
  EXPECT_EQ(rate(0, 2), std::nullopt);
  EXPECT_EQ(rate(2, 3), BalanceState::kDefaultBytesPerSecond);
  EXPECT_EQ(rate(3, 3), std::nullopt);
}

TEST(ReassignmentRateLimitsTest, OnlyAMoveOfAKafkaClientFollowsKafkasSettings) {
  const TopicId topic = TopicNumber(1);
  Partition moving = Moving(v1::MOVE_REASON_OPERATOR, 0);
  BatchOf batch = ThreeBrokersAt(kLiveThrottleLevel);
  batch.Topic(topic, "t").Whole(topic, 0, moving);
  moving.move->follows_kafka_throttle = true;
  batch.Whole(topic, 1, moving).TopicConfig(topic, "leader.replication.throttled.replicas", "*");
  MetadataImage image;
  ASSERT_EQ(image.Apply({LogIndex(1), Term(1)}, batch.batch()), absl::OkStatus());

  ReassignmentRateLimits limits(image);
  for (const std::optional<int> rate : {std::optional(1'000), {50}, {}}) {
    BatchOf change;
    v1::ConfigRecord& setting = *change.Add().mutable_config();
    setting.set_resource(v1::CONFIG_RESOURCE_BROKER);
    setting.set_resource_name("1");
    setting.set_key("leader.replication.throttled.rate");
    if (rate) setting.set_value(std::to_string(*rate));
    ASSERT_EQ(image.Apply({image.position().index + 1, Term(1)}, change.batch()), absl::OkStatus());
    EXPECT_EQ(limits.RateOf({topic, PartitionIndex(0)}, BrokerId(3)), std::nullopt);
    EXPECT_EQ(limits.RateOf({topic, PartitionIndex(1)}, BrokerId(3)), rate);
  }
}

}  // namespace

}  // namespace conclave::broker
