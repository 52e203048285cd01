#include "broker/kafka/records/offsets.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/fetch.pb.h"
#include "gtest/gtest.h"

namespace conclave::kafka {
namespace {

using KafkaOffsetsTest = KafkaTest;

TEST_F(KafkaOffsetsTest, TranslatesTheSpecialTimestamps) {
  const auto received = Provide(fetch_methods::kListOffsets, [](const auto& request) {
    v1::ListOffsetsResponse response;
    for (int i = 0; i < request.partitions_size(); ++i) response.add_partitions()->set_offset(7);
    return response;
  });
  ListOffsetsRequest request;
  request.topics.emplace_back().name = "t";
  for (int i = 0; i <= 6; ++i) request.topics[0].partitions.push_back({i, -1, -i});
  const auto partitions = Ask(10, request).topics.at(0).partitions;
  std::vector<v1::OffsetSpec> specs;
  for (int i = 0; i <= 5; ++i) specs.push_back(received->at(0).partitions(i).spec());
  EXPECT_EQ(specs, (std::vector{v1::OFFSET_SPEC_TIMESTAMP, v1::OFFSET_SPEC_LATEST,
                                v1::OFFSET_SPEC_EARLIEST, v1::OFFSET_SPEC_MAX_TIMESTAMP,
                                v1::OFFSET_SPEC_EARLIEST_LOCAL, v1::OFFSET_SPEC_LATEST_TIERED}));
  EXPECT_EQ(partitions.at(4).offset, 7);
  EXPECT_EQ(partitions.at(5).offset, 7);
  EXPECT_EQ(partitions.at(6).error_code, ErrorCode::kUnsupportedVersion);
}

TEST_F(KafkaOffsetsTest, AnEpochBeforeAllRecordsDoesNotResetTheConsumer) {
  Provide(fetch_methods::kOffsetsForLeaderEpoch, [](const auto&) {
    v1::OffsetsForLeaderEpochResponse response;
    response.add_partitions()->set_leader_epoch(-1);
    return response;
  });
  OffsetForLeaderEpochRequest request;
  request.topics.emplace_back().partitions.emplace_back().leader_epoch = 3;
  const auto partition = Ask(4, request).topics.at(0).partitions.at(0);
  EXPECT_EQ(partition.leader_epoch, 3);
  EXPECT_EQ(partition.end_offset, 0);
}

}  // namespace

}  // namespace conclave::kafka
