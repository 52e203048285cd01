#include "broker/kafka/admin/topics.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

using KafkaTopicsTest = KafkaTest;

TEST_F(KafkaTopicsTest, CreatesTheValidTopicsOfARequestAndAnswersEachNameOnce) {
  const auto received = Provide(admin_methods::kCreateTopics, [](const auto&) {
    v1::CreateTopicsResponse response;
    response.add_topics()->set_partitions(4);
    return response;
  });
  CreateTopicsRequest request;
  request.topics = {{"twice", 1, 1, {}, {}},
                    {"good", -1, -1, {}, {{"cleanup.policy", "compact, delete"}}},
                    {"twice", 1, 1, {}, {}},
                    {"gap", -1, -1, {{1, {1}}}, {}},
                    {"null", 1, 1, {}, {{"retention.ms", std::nullopt}}}};
  std::vector<ErrorCode> errors;
  for (const auto& topic : Ask(7, request).topics) errors.push_back(topic.error_code);
  EXPECT_EQ(errors, (std::vector{ErrorCode::kInvalidRequest, ErrorCode::kNone,
                                 ErrorCode::kInvalidReplicaAssignment, ErrorCode::kInvalidConfig}));
  ASSERT_EQ(received->at(0).topics_size(), 1);
  const v1::NewTopic& created = received->at(0).topics(0);
  EXPECT_EQ(created.partitions(), 4);
  EXPECT_FALSE(created.has_replication_factor());
  EXPECT_EQ(created.configs().at("cleanup.policy"), "compact,delete");
}

TEST_F(KafkaTopicsTest, NewPartitionsNeedAllTheirAssignmentsOrNull) {
  Provide(admin_methods::kDescribeTopics, [](const auto&) {
    v1::DescribeTopicsResponse response;
    response.add_topics()->add_partitions();
    return response;
  });
  Provide(admin_methods::kCreatePartitions,
          [](const auto&) { return v1::CreatePartitionsResponse(); });
  CreatePartitionsRequest request;
  request.topics = {{"t", 2, std::nullopt}};
  EXPECT_EQ(Ask(3, request).results.at(0).error_code, ErrorCode::kNone);
  request.topics[0].assignments.emplace();
  EXPECT_EQ(Ask(3, request).results.at(0).error_code, ErrorCode::kInvalidReplicaAssignment);
}

}  // namespace

}  // namespace conclave::kafka
