#include "controller/core/placement/kafka_throttle.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {

namespace {

class KafkaThrottleTest : public ::testing::Test, protected CoreHarness {
 protected:
  KafkaThrottleTest() : CoreHarness(kBalanceLevel) {
    for (int id = 1; id <= 2; ++id) Start(id);
  }
  v1::ErrorCode Set(const std::string& broker, const std::string& key, const std::string& value) {
    v1::AlterConfigsRequest request;
    request.set_name(broker);
    (*request.mutable_set())[key] = value;
    const auto change = AlterBrokerConfigs(core.speculative(), request, now);
    if (change.ok()) Append(change->batches);
    return ErrorCodeOf(change.status());
  }

  const std::string kRate = "follower.replication.throttled.rate";
};

TEST_F(KafkaThrottleTest, OnlyListedReplicasAreLimitedAndACancellationEndsTheLimit) {
  const TopicId topic =
      Create("t", {{1}, {1}}, {{"follower.replication.throttled.replicas", "1:2"}});
  ASSERT_EQ(Set("2", kRate, "5000"), v1::NONE);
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

TEST_F(KafkaThrottleTest, RefusesEverythingElse) {
  EXPECT_EQ(Set("2", "log.dirs", "x"), v1::INVALID_REQUEST);
  EXPECT_EQ(Set("9", kRate, "1"), v1::INVALID_REQUEST);
  EXPECT_EQ(Set("2", kRate, "0"), v1::INVALID_CONFIG);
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
