#include "broker/kafka/group/offset_translation.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::kafka {
namespace {

using FetchResults = std::vector<absl::StatusOr<v1::FetchOffsetsResponse>>;

TEST(OffsetTranslation, EachCommittedPartitionGetsItsOwnError) {
  const OffsetCommitRequest request{
      .topics = {{.name = "t", .partitions = {{2, 5}, {1, INT64_MAX}, {0, 6}}}}};
  ASSERT_EQ(ToNative(request, 8).offsets_size(), 2);
  v1::CommitOffsetsResponse native;
  native.add_offsets();
  native.add_offsets()->mutable_error()->set_code(v1::OFFSET_METADATA_TOO_LARGE);
  const auto partitions = ToKafka(request, 8, native).topics.at(0).partitions;
  EXPECT_EQ(partitions.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(partitions.at(1).error_code, ErrorCode::kOffsetOutOfRange);
  EXPECT_EQ(partitions.at(2).error_code, ErrorCode::kOffsetMetadataTooLarge);
  const absl::Status missing = MakeError(v1::GROUP_ID_NOT_FOUND, "test");
  EXPECT_EQ(ToKafka(request, 8, missing).topics.at(0).partitions.at(2).error_code,
            ErrorCode::kIllegalGeneration);
  EXPECT_EQ(ToKafka(request, 9, missing).topics.at(0).partitions.at(2).error_code,
            ErrorCode::kGroupIdNotFound);
}

TEST(OffsetTranslation, ATopicThatIsGivenByItsIdHasNoName) {
  const TopicId id = TopicId::FromRandom(1, 2);
  const OffsetCommitRequest request{.topics = {{.topic_id = id, .partitions = {{0, 5}}}}};
  EXPECT_EQ(ToNative(request, 10).offsets(0).topic(), "");
  EXPECT_EQ(ToNative(request, 10).offsets(0).topic_id(), id.ToBytes());
}

TEST(OffsetTranslation, OnlyNullFetchesAllTopics) {
  OffsetFetchRequest request;
  EXPECT_EQ(ToNative(request, 7).at(0).topics_size(), 1);
  request.topics.reset();
  EXPECT_EQ(ToNative(request, 7).at(0).topics_size(), 0);
}

TEST(OffsetTranslation, TheErrorOfAFetchIsWhereTheVersionHasAPlaceForIt) {
  OffsetFetchRequest request;
  request.topics->push_back({.name = "t", .partition_indexes = {3}});
  const FetchResults failed = {MakeError(v1::NOT_ENOUGH_REPLICAS, "test")};
  EXPECT_EQ(ToKafka(request, 1, failed).topics.at(0).partitions.at(0).error_code,
            ErrorCode::kNotCoordinator);
  EXPECT_EQ(ToKafka(request, 2, failed).error_code, ErrorCode::kNotCoordinator);
  request.groups = {{.group_id = "g"}};
  EXPECT_EQ(ToKafka(request, 8, failed).groups.at(0).error_code, ErrorCode::kNotCoordinator);
}

TEST(OffsetTranslation, NamesThatDifferOnlyInInvalidBytesFetchTheirGroupOnce) {
  OffsetFetchRequest request;
  request.groups = {{.group_id = "g\x80"}, {.group_id = "g\x81"}, {.group_id = "h"}};
  EXPECT_EQ(ToNative(request, 8).size(), 2u);
}

TEST(OffsetTranslation, AnUnknownTopicHasNoOffsetAndNoError) {
  OffsetFetchRequest request;
  request.topics->push_back({.name = "t", .partition_indexes = {3}});
  v1::FetchOffsetsResponse native;
  native.add_offsets()->mutable_error()->set_code(v1::UNKNOWN_TOPIC_OR_PARTITION);
  const auto partition = ToKafka(request, 7, FetchResults{native}).topics.at(0).partitions.at(0);
  EXPECT_EQ(partition.committed_offset, -1);
  EXPECT_EQ(partition.error_code, ErrorCode::kNone);
}

TEST(OffsetTranslation, ADeletionWithoutPartitionsDoesNotDeleteTheWholeTopic) {
  const OffsetDeleteRequest request{.topics = {{"all"}, {"t", {{0}, {1}}}}};
  ASSERT_EQ(ToNative(request, 0).topics_size(), 1);
  v1::DeleteOffsetsResponse native;
  v1::OffsetCommitResult& refused = *native.add_refused();
  refused.set_topic("t");
  refused.set_partition(1);
  refused.mutable_error()->set_code(v1::GROUP_SUBSCRIBED_TO_TOPIC);
  const auto partitions = ToKafka(request, 0, native).topics.at(1).partitions;
  EXPECT_EQ(partitions.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(partitions.at(1).error_code, ErrorCode::kGroupSubscribedToTopic);
}

}  // namespace

}  // namespace conclave::kafka
