#include "common/data/throttle/kafka_throttle.h"

#include <gtest/gtest.h>

#include "common/data/metadata/testing.h"

namespace conclave {
namespace {

// Broker 1 leads a partition that adds the brokers 2 and 3. The topic lists 1 and 3 as throttled.
class KafkaThrottleTest : public testing::Test {
 protected:
  KafkaThrottleTest() {
    moving_.isr.resize(1);
    moving_.adding = {BrokerId(2), BrokerId(3)};
    metadata_testing::BatchOf batch;
    batch.Cluster(ClusterId::FromRandom(1, 1));
    for (int id = 1; id <= 3; ++id) batch.Register(id).Fenced(id, 1, false);
    batch.Topic(id_.topic, "t").Whole(id_.topic, 0, moving_);
    batch.TopicConfig(id_.topic, "leader.replication.throttled.replicas", "*");
    batch.TopicConfig(id_.topic, "follower.replication.throttled.replicas", "1:2, 0:3");
    MetadataImage image;
    EXPECT_EQ(image.Apply({LogIndex(1), Term(1)}, batch.batch()), absl::OkStatus());
    metadata_ = image.contents();
    for (const char* broker : {"2", "3"})
      metadata_.broker_configs[broker]["follower.replication.throttled.rate"] = "100";
  }

  uint64_t LimitOn(int broker) {
    return KafkaThrottle(metadata_).LimitOfCopy(id_, moving_, BrokerId(broker));
  }

  const PartitionId id_{metadata_testing::TopicNumber(1), PartitionIndex(0)};
  Partition moving_ = metadata_testing::PartitionOn({1, 2, 3});
  MetadataContents metadata_;
};

TEST_F(KafkaThrottleTest, TheRateOfAFollowerLimitsOnlyItsListedReplicas) {
  EXPECT_EQ(LimitOn(2), 0u);
  EXPECT_EQ(LimitOn(3), 100u);
  EXPECT_EQ(KafkaThrottle(metadata_).LowestLimit(id_, moving_), 100u);
}

TEST_F(KafkaThrottleTest, TheLowerRateOfLeaderAndFollowerApplies) {
  metadata_.broker_configs["1"]["leader.replication.throttled.rate"] = "500";
  EXPECT_EQ(LimitOn(2), 500u);
  EXPECT_EQ(LimitOn(3), 100u);
}

TEST_F(KafkaThrottleTest, AMoveBetweenDirectoriesHasItsOwnRate) {
  moving_.move = PartitionMove{.future = moving_.replicas.back()};
  EXPECT_EQ(LimitOn(3), 0u);
  metadata_.broker_configs["3"]["replica.alter.log.dirs.io.max.bytes.per.second"] = "700";
  EXPECT_EQ(LimitOn(3), 700u);
}

}  // namespace

}  // namespace conclave
