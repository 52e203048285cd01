#include "broker/kafka/group/share_translation.h"

#include <gtest/gtest.h>

#include "broker/kafka/group/group_admin_translation.h"
#include "common/base/error/error.h"

namespace conclave::kafka {
namespace {

TEST(ShareTranslationTest, AHeartbeatGetsKafkasErrors) {
  const ShareGroupHeartbeatRequest request{.group_id = "g", .member_id = "a"};
  EXPECT_FALSE(ToNative(request, 1)->has_topics());
  EXPECT_EQ(ToKafka(request, 1, v1::ShareHeartbeatResponse()).member_id, "a");
  EXPECT_EQ(ToKafka(request, 1, MakeError(v1::INCONSISTENT_GROUP_PROTOCOL, "test")).error_code,
            ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(ToKafka(request, 1, MakeError(v1::UNSUPPORTED_VERSION, "test")).error_code,
            ErrorCode::kUnsupportedVersion);
}

TEST(ShareTranslationTest, NamesThatDifferOnlyInInvalidBytesDescribeTheirGroupOnce) {
  DescribeShareGroupOffsetsRequest request;
  for (const char* name : {"g\x80", "g\x81", "h"}) request.groups.emplace_back().group_id = name;
  EXPECT_EQ(ToNative(request, 1).size(), 2u);
}

TEST(ShareTranslationTest, OffsetsHaveALagOnlyIfTheLeaderHasAnswered) {
  v1::DescribeShareOffsetsResponse native;
  for (const v1::ErrorCode code :
       {v1::NONE, v1::LEADER_NOT_AVAILABLE, v1::UNKNOWN_TOPIC_OR_PARTITION}) {
    auto& partition = *native.add_partitions();
    partition.set_topic("t");
    partition.set_partition(native.partitions_size() - 1);
    partition.set_waiting(3);
    partition.set_locked(2);
    if (code != v1::UNKNOWN_TOPIC_OR_PARTITION) partition.set_start_offset(8);
    if (code != v1::NONE) partition.mutable_error()->set_code(code);
  }
  DescribeShareGroupOffsetsRequest request;
  request.groups.emplace_back().topics->push_back({"t", {2, 1, 0}});
  const auto response = ToKafka(request, 1, {native});
  std::vector<int64_t> numbers;
  for (const auto& partition : response.groups.at(0).topics.at(0).partitions) {
    EXPECT_EQ(partition.error_code, ErrorCode::kNone);
    numbers.insert(numbers.end(), {partition.start_offset, partition.lag});
  }
  EXPECT_EQ(numbers, (std::vector<int64_t>{-1, -1, 8, -1, 8, 5}));
}

TEST(ShareTranslationTest, AMessageSaysThatTheLagIncludesWaitingDeadLetters) {
  v1::DescribeShareOffsetsResponse native;
  for (const int archiving : {0, 3}) {
    auto& partition = *native.add_partitions();
    partition.set_topic("t");
    partition.set_partition(native.partitions_size() - 1);
    partition.set_start_offset(8);
    partition.set_archiving(archiving);
  }
  DescribeShareGroupOffsetsRequest request;
  request.groups.emplace_back().topics->push_back({"t", {0, 1}});
  const auto response = ToKafka(request, 1, {native});
  const auto& partitions = response.groups.at(0).topics.at(0).partitions;
  EXPECT_FALSE(partitions.at(0).error_message.has_value());
  EXPECT_TRUE(partitions.at(1).error_message.has_value());
  EXPECT_EQ(partitions.at(1).error_code, ErrorCode::kNone);
  EXPECT_EQ(partitions.at(1).lag, 3);
}

TEST(ShareTranslationTest, EachAlteredPartitionHasItsResult) {
  const AlterShareGroupOffsetsRequest request{"g", {{"t", {{0, 8}, {9, 7}}}}};
  EXPECT_EQ(ToNative(request, 0).offsets(1).offset(), 7);
  v1::ResetShareOffsetsResponse native;
  native.add_offsets();
  native.add_offsets()->mutable_error()->set_code(v1::UNKNOWN_TOPIC_OR_PARTITION);
  const auto partitions = ToKafka(request, 0, native).responses.at(0).partitions;
  EXPECT_EQ(partitions.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(partitions.at(1).error_code, ErrorCode::kUnknownTopicOrPartition);
}

TEST(ShareTranslationTest, OnlyItsOwnApiDescribesAShareGroup) {
  v1::DescribeGroupsResponse native;
  native.add_groups()->set_type("share");
  const auto error_of = [&](const auto& request, int16_t version) {
    return ToKafka(request, version, native).groups.at(0).error_code;
  };
  EXPECT_EQ(error_of(ShareGroupDescribeRequest{{"g"}}, 1), ErrorCode::kNone);
  EXPECT_EQ(error_of(ConsumerGroupDescribeRequest{{"g"}}, 1), ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(error_of(DescribeGroupsRequest{{"g"}}, 6), ErrorCode::kGroupIdNotFound);
  native.mutable_groups(0)->set_type("consumer");
  EXPECT_EQ(error_of(ShareGroupDescribeRequest{{"g"}}, 1), ErrorCode::kGroupIdNotFound);
}

}  // namespace
}  // namespace conclave::kafka
