#include "broker/link/source/source_metadata.h"

#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave::link {
namespace {

kafka::MetadataResponse MetadataWithLeader(int32_t leader, int32_t epoch) {
  kafka::MetadataResponse response;
  response.cluster_id = "source";
  response.brokers = {{1, "one", 9092, {}}, {2, "::1", 9092, {}}};
  auto& topic = response.topics.emplace_back();
  topic.name = "t";
  topic.topic_id = TopicId::FromRandom(1, 1);
  topic.partitions.emplace_back().leader_id = leader;
  topic.partitions.back().leader_epoch = epoch;
  return response;
}

TEST(SourceMetadataTest, TheNewestLeaderWins) {
  SourceMetadata metadata = *SourceMetadata::From(MetadataWithLeader(1, 4));
  metadata.Merge(*SourceMetadata::From(MetadataWithLeader(2, 5)));
  metadata.Merge(*SourceMetadata::From(MetadataWithLeader(1, 3)));
  EXPECT_EQ(metadata.GetLeader("t", "", 0)->endpoint, "[::1]:9092");
  EXPECT_EQ(ErrorCodeOf(metadata.GetLeader("t", "", -1).status()), v1::LEADER_NOT_AVAILABLE);
  EXPECT_EQ(ErrorCodeOf(metadata.GetTopic("t", TopicId::FromRandom(1, 2).ToBytes()).status()),
            v1::UNKNOWN_TOPIC_ID);
}

TEST(SourceMetadataTest, ATopicThatTheBrokerCannotDescribeDoesNotCountAsDeleted) {
  auto response = MetadataWithLeader(1, 0);
  response.topics[0].partitions.clear();
  response.topics[0].error_code = kafka::ErrorCode::kLeaderNotAvailable;
  EXPECT_EQ(ErrorCodeOf(SourceMetadata::From(response).status()), v1::NOT_READY);
  response.topics[0].error_code = kafka::ErrorCode::kUnknownTopicOrPartition;
  EXPECT_THAT(SourceMetadata::From(response).value().topics, testing::IsEmpty());
}

TEST(SourceMetadataTest, RefusesInvalidNamesAndNumbers) {
  auto response = MetadataWithLeader(1, 0);
  response.topics[0].partitions[0].partition_index = -1;
  EXPECT_EQ(ErrorCodeOf(SourceMetadata::From(response).status()), v1::CORRUPT_MESSAGE);
  response = MetadataWithLeader(1, 0);
  response.topics[0].name = "../t";
  EXPECT_EQ(ErrorCodeOf(SourceMetadata::From(response).status()), v1::CORRUPT_MESSAGE);
}

}  // namespace
}  // namespace conclave::link
