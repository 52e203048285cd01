#include "broker/kafka/admin/nodes.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

using KafkaQuorumTest = KafkaTest;

TEST_F(KafkaQuorumTest, BrokersAreObservers) {
  Provide(admin_methods::kDescribeQuorum, [](const auto&) {
    v1::DescribeQuorumResponse quorum;
    quorum.add_observers()->set_node_id(4);
    quorum.add_brokers()->set_last_index(9);
    return quorum;
  });
  DescribeQuorumRequest request;
  request.topics = {{"__cluster_metadata", {{0}}}};
  const auto observers = Ask(2, request).topics.at(0).partitions.at(0).observers;
  EXPECT_EQ(observers.at(0).replica_id, 4);
  EXPECT_EQ(observers.at(1).log_end_offset, 10);
}

}  // namespace

}  // namespace conclave::kafka
