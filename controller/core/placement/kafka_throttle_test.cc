#include "controller/core/placement/kafka_throttle.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/core/base/config_changes.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {

namespace {

class KafkaThrottleTest : public ::testing::Test, protected CoreHarness {
 protected:
  KafkaThrottleTest() : CoreHarness(kBalanceLevel) {
    for (int id = 1; id <= 2; ++id) Start(id);
  }
  void Set(const std::string& broker, const std::string& key, const std::string& value) {
    v1::MetadataBatch batch;
    *batch.add_records() =
        ConfigRecords(v1::CONFIG_RESOURCE_BROKER, broker, {}, {{key, value}}).at(0);
    Append({batch});
  }

  const std::string kRate = "follower.replication.throttled.rate";
};

TEST_F(KafkaThrottleTest, OnlyListedReplicasAreLimitedAndACancellationEndsTheLimit) {
  const TopicId topic =
      Create("t", {{1}, {1}}, {{"follower.replication.throttled.replicas", "1:2"}});
  Set("2", kRate, "5000");
  v1::ReassignPartitionsRequest request;
  request.set_topic("t");
  request.add_brokers(2);
  request.set_uses_kafka_throttle(true);
  Do(core.ReassignPartitions(request, now));
  Commit();
  EXPECT_EQ(P(topic, 0).move->bytes_per_second, 0u);
  EXPECT_EQ(P(topic, 1).move->bytes_per_second, 5000u);
  request.clear_brokers();
  request.set_cancel(true);
  Do(core.ReassignPartitions(request, now));
  Commit();
  EXPECT_EQ(P(topic, 1).move, std::nullopt);
  EXPECT_EQ(P(topic, 1).Target().at(0).broker, BrokerId(1));
}

// The permission for AlterConfigs is that for a topic of the given name.
TEST_F(KafkaThrottleTest, AlterConfigsCannotChangeABroker) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_BROKER);
  request.set_name("2");
  (*request.mutable_set())[kRate] = "1";
  EXPECT_EQ(ErrorCodeOf(core.AlterConfigs(request, now).status()), v1::INVALID_REQUEST);
}

}  // namespace

}  // namespace conclave::controller
