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
  request.resources = {{2, "t", {{"retention.ms", "5"}}}, {77, "1", {}}};
  const AlterConfigsResponse response = Ask(2, request);
  EXPECT_EQ(response.responses.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(response.responses.at(1).error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(received_->at(0).set().at("retention.ms"), "5");
  EXPECT_EQ(received_->at(0).unset(0), "cleanup.policy");
}

TEST_F(KafkaAlterConfigsTest, OnlySettingsThatNeedNoRestartCanBeSet) {
  const auto rates = Provide(admin_methods::kAlterBrokerConfigs,
                             [](const auto&) { return v1::AlterConfigsResponse(); });
  IncrementalAlterConfigsRequest request;
  request.resources = {{4, "1", {{"leader.replication.throttled.rate", 0, "50"}}},
                       {4, "2", {{"rack", 0, "a"}}}};
  EXPECT_EQ(Ask(1, request).responses.at(1).error_code, ErrorCode::kInvalidRequest);
  ASSERT_EQ(rates->size(), 1u);
  EXPECT_EQ(rates->at(0).set().at("leader.replication.throttled.rate"), "50");
}

TEST_F(KafkaAlterConfigsTest, TheRootLoggerIsTheLogLevelOfTheBroker) {
  const auto changes = Provide(admin_methods::kAlterBrokerConfigs,
                               [](const auto&) { return v1::AlterConfigsResponse(); });
  IncrementalAlterConfigsRequest request;
  request.resources = {{8, "1", {{"root", 0, "WARN"}}}, {8, "2", {{"kafka.log", 0, "WARN"}}}};
  EXPECT_EQ(Ask(1, request).responses.at(1).error_code, ErrorCode::kInvalidConfig);
  ASSERT_EQ(changes->size(), 1u);
  EXPECT_EQ(changes->at(0).set().at("log.level"), "warning");
}

TEST_F(KafkaAlterConfigsTest, OnlyAPolicyWithDeletionIsIgnoredForOneBroker) {
  const auto changes = Provide(admin_methods::kAlterBrokerConfigs,
                               [](const auto&) { return v1::AlterConfigsResponse(); });
  IncrementalAlterConfigsRequest request;
  request.resources = {{4, "1", {{"log.cleanup.policy", 0, "compact,delete"}}},
                       {4, "2", {{"log.cleanup.policy", 0, "compact"}}},
                       {4, "", {{"log.cleanup.policy", 0, "delete"}}}};
  Ask(1, request);
  ASSERT_EQ(changes->size(), 2u);
  EXPECT_EQ(changes->at(0).name(), "2");
  EXPECT_EQ(changes->at(1).name(), "");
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
