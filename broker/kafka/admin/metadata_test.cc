#include "broker/kafka/admin/metadata.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

class KafkaMetadataTest : public KafkaTest {
 protected:
  KafkaMetadataTest() {
    native_.add_brokers()->set_broker_id(1);
    native_.mutable_brokers(0)->set_endpoint("[::1]:9092");
  }

  v1::GetMetadataResponse native_;
  const std::shared_ptr<std::vector<v1::GetMetadataRequest>> received_ =
      Provide(metadata_methods::kGetMetadata, [this](const auto&) { return native_; });
};

TEST_F(KafkaMetadataTest, NullAndEmptyListsOfTopicsDiffer) {
  MetadataRequest request;
  Ask(0, request);
  EXPECT_TRUE(received_->back().all_topics());
  Ask(1, request);
  EXPECT_FALSE(received_->back().all_topics());
  request.topics = std::nullopt;
  Ask(12, request);
  EXPECT_TRUE(received_->back().all_topics());
}

TEST_F(KafkaMetadataTest, ALeaderThatTheClientCannotReachIsNoLeader) {
  v1::PartitionMetadata& partition = *native_.add_topics()->add_partitions();
  partition.set_leader(2);
  for (const int id : {2, 1}) partition.add_replicas(id);
  const MetadataResponse response = Ask(12, MetadataRequest());
  EXPECT_EQ(response.controller_id, 1);
  EXPECT_EQ(response.brokers.at(0).host, "::1");
  const MetadataResponse::Partition& described = response.topics.at(0).partitions.at(0);
  EXPECT_EQ(described.leader_id, -1);
  EXPECT_EQ(described.error_code, ErrorCode::kLeaderNotAvailable);
  EXPECT_EQ(described.offline_replicas, std::vector<int32_t>{2});
}

TEST_F(KafkaMetadataTest, AnInvalidNameIsRefusedAndNeverCreated) {
  MetadataRequest request;
  request.topics->emplace_back().name = "a\xff";
  EXPECT_EQ(Ask(12, request).topics.at(0).error_code, ErrorCode::kInvalidTopicException);
  EXPECT_EQ(received_->back().topics_size(), 0);
}

TEST_F(KafkaMetadataTest, PagesContinueAtTheirCursor) {
  for (const char* name : {"b", "a"}) {
    v1::TopicMetadata& topic = *native_.add_topics();
    topic.set_name(name);
    for (int i = 0; i < 3; ++i) topic.add_partitions()->set_partition(i);
  }
  DescribeTopicPartitionsRequest request;
  request.response_partition_limit = 2;
  std::string seen;
  do {
    const auto page = Ask(0, request);
    for (const auto& topic : page.topics) {
      for (const auto& partition : topic.partitions)
        seen += *topic.name + std::to_string(partition.partition_index);
    }
    seen += " ";
    request.cursor = std::nullopt;
    if (page.next_cursor)
      request.cursor = {page.next_cursor->topic_name, page.next_cursor->partition_index};
  } while (request.cursor);
  EXPECT_EQ(seen, "a0a1 a2b0 b1b2 ");
}

TEST_F(KafkaMetadataTest, ABrokerThatIsCutOffSendsItsClientsAway) {
  native_.mutable_brokers(0)->set_broker_id(2);
  native_.add_topics()->mutable_error()->set_code(v1::NOT_READY);
  TestConnection& client = Connect();
  Send(client, 12, MetadataRequest());
  EXPECT_TRUE(client.is_closed);
}

}  // namespace

}  // namespace conclave::kafka
