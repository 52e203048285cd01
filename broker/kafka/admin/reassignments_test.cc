#include "broker/kafka/admin/reassignments.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

using KafkaReassignmentsTest = KafkaTest;

TEST_F(KafkaReassignmentsTest, ACancellationReturnsToThePreviousReplicas) {
  Provide(admin_methods::kDescribeTopics, [](const auto&) {
    v1::DescribeTopicsResponse response;
    v1::PartitionDescription& moving = *response.add_topics()->add_partitions();
    for (const int id : {3, 1, 2}) moving.add_replicas()->set_broker_id(id);
    moving.add_adding(3);
    moving.add_removing(2);
    response.mutable_topics(0)->add_partitions()->add_replicas();
    return response;
  });
  const auto received = Provide(admin_methods::kReassignPartitions,
                                [](const auto&) { return v1::ReassignPartitionsResponse(); });
  AlterPartitionReassignmentsRequest request;
  request.topics = {{"t", {{0, std::nullopt}, {1, std::nullopt}, {2, std::nullopt}}}};
  const auto results = Ask(1, request).responses.at(0).partitions;
  EXPECT_EQ(results.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(results.at(1).error_code, ErrorCode::kNoReassignmentInProgress);
  EXPECT_EQ(results.at(2).error_code, ErrorCode::kUnknownTopicOrPartition);
  ASSERT_EQ(received->size(), 1u);
  EXPECT_TRUE(received->at(0).cancel());
}

}  // namespace

}  // namespace conclave::kafka
