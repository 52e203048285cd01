#include "broker/kafka/admin/alter_configs.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

class KafkaAlterConfigsTest : public KafkaTest {
 protected:
  KafkaAlterConfigsTest() {
    Provide(admin_methods::kDescribeTopics, [](const auto&) {
      v1::DescribeTopicsResponse response;
      v1::ConfigEntry& entry = *response.add_topics()->add_configs();
      entry.set_key("cleanup.policy");
      entry.set_value("compact");
      entry.set_origin(v1::CONFIG_ORIGIN_TOPIC);
      return response;
    });
  }

  const std::shared_ptr<std::vector<v1::AlterConfigsRequest>> received_ =
      Provide(admin_methods::kAlterConfigs, [](const auto&) { return v1::AlterConfigsResponse(); });
};

TEST_F(KafkaAlterConfigsTest, TheOldApiResetsWhatItDoesNotName) {
  AlterConfigsRequest request;
  request.resources = {{2, "t", {{"retention.ms", "5"}}}, {4, "1", {}}};
  const AlterConfigsResponse response = Ask(2, request);
  EXPECT_EQ(response.responses.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(response.responses.at(1).error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(received_->at(0).set().at("retention.ms"), "5");
  EXPECT_EQ(received_->at(0).unset(0), "cleanup.policy");
}

TEST_F(KafkaAlterConfigsTest, OnlyTheThrottleRatesOfABrokerCanBeSet) {
  const auto rates = Provide(admin_methods::kAlterBrokerConfigs,
                             [](const auto&) { return v1::AlterConfigsResponse(); });
  IncrementalAlterConfigsRequest request;
  request.resources = {{4, "1", {{"leader.replication.throttled.rate", 0, "50"}}},
                       {4, "2", {{"rack", 0, "a"}}}};
  EXPECT_EQ(Ask(1, request).responses.at(1).error_code, ErrorCode::kInvalidRequest);
  ASSERT_EQ(rates->size(), 1u);
  EXPECT_EQ(rates->at(0).set().at("leader.replication.throttled.rate"), "50");
}

TEST_F(KafkaAlterConfigsTest, AppendsOnlyToLists) {
  IncrementalAlterConfigsRequest request;
  request.resources = {{2, "t", {{"cleanup.policy", 2, "delete"}}},
                       {2, "u", {{"retention.ms", 2, "1"}}}};
  EXPECT_EQ(Ask(1, request).responses.at(1).error_code, ErrorCode::kInvalidConfig);
  ASSERT_EQ(received_->size(), 1u);
  EXPECT_EQ(received_->at(0).set().at("cleanup.policy"), "compact,delete");
}

}  // namespace

}  // namespace conclave::kafka
