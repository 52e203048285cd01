// Tests the requests that Kafka's reassignment tool causes.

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

// AlterConfigs checks the permission for a topic of the given name.
TEST_F(KafkaThrottleTest, AlterConfigsCannotChangeABroker) {
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_BROKER);
  request.set_name("2");
  (*request.mutable_set())[kRate] = "1";
  EXPECT_EQ(ErrorCodeOf(core.AlterConfigs(request, now).status()), v1::INVALID_REQUEST);
}

// Each of three brokers has two directories. The partition starts on the brokers 1 and 2.
class KafkaMovesTest : public ::testing::Test, protected CoreHarness {
 protected:
  KafkaMovesTest() : CoreHarness(kLiveThrottleLevel) {
    for (int id = 1; id <= 3; ++id) {
      v1::RegisterBrokerRequest registration = Registration(id);
      AddDirectory(1, registration);
      Do(core.RegisterBroker(registration, now));
      Commit();
      Open(id);
      Beat(id);
    }
    topic_ = Create("t", {{1, 2}});
  }

  static v1::ReassignPartitionsRequest ToBrokers(const std::vector<int>& brokers) {
    v1::ReassignPartitionsRequest request;
    request.set_topic("t");
    request.set_uses_kafka_throttle(true);
    request.mutable_brokers()->Add(brokers.begin(), brokers.end());
    return request;
  }
  v1::ReassignPartitionsRequest ToDirectory(int broker, bool is_other) {
    const BrokerId id(broker);
    const bool is_on_first = P(topic_).DirectoryOn(id) == metadata_testing::DirectoryOf(id);
    v1::ReassignPartitionsRequest request = ToBrokers({});
    request.mutable_directory()->set_broker_id(broker);
    request.mutable_directory()->set_path(is_on_first == is_other ? "/disk2" : "/disk1");
    return request;
  }
  Partition After(const v1::ReassignPartitionsRequest& request) {
    Do(core.ReassignPartitions(request, now));
    Commit();
    return P(topic_);
  }

  TopicId topic_;
};

TEST_F(KafkaMovesTest, AMoveFollowsTheSettingsUntilItGetsALimitOfItsOwn) {
  v1::ReassignPartitionsRequest request = ToBrokers({1, 3});
  EXPECT_TRUE(After(request).move->follows_kafka_throttle);
  request.clear_uses_kafka_throttle();
  EXPECT_TRUE(After(request).move->follows_kafka_throttle);
  request.set_bytes_per_second(0);
  EXPECT_FALSE(After(request).move->follows_kafka_throttle);
}

TEST_F(KafkaMovesTest, ARepeatedPlanDoesNotRestartAMoveBetweenDirectories) {
  const Partition moving = After(ToDirectory(1, /*is_other=*/true));
  EXPECT_TRUE(moving.move->follows_kafka_throttle);
  EXPECT_EQ(After(ToBrokers({1, 2})), moving);
  EXPECT_EQ(After(ToDirectory(1, /*is_other=*/true)), moving);
  EXPECT_EQ(After(ToDirectory(2, /*is_other=*/false)), moving);
  EXPECT_FALSE(After(ToDirectory(1, /*is_other=*/false)).IsMoving());
}

TEST_F(KafkaMovesTest, OnlyANewReplicaChangesItsDirectoryDuringAReassignment) {
  const Partition before = After(ToBrokers({1, 3}));
  const Partition after = After(ToDirectory(3, /*is_other=*/true));
  EXPECT_NE(after.DirectoryOn(BrokerId(3)), before.DirectoryOn(BrokerId(3)));
  EXPECT_GT(after.leader_epoch, before.leader_epoch);
  EXPECT_EQ(after.move, before.move);
  EXPECT_EQ(ErrorCodeOf(core.ReassignPartitions(ToDirectory(1, /*is_other=*/true), now).status()),
            v1::INVALID_REQUEST);
}

}  // namespace

}  // namespace conclave::controller
