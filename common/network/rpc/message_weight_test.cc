#include "common/network/rpc/message_weight.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/budget/request_weight.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/produce.pb.h"

namespace conclave {
namespace {

MessageWeight WeightOf(const google::protobuf::Message& message) {
  return WeighMessage(Buffer(message.SerializeAsString()), *message.GetDescriptor()).value();
}

TEST(MessageWeightTest, EachItemCountsWithTheNamesAroundIt) {
  v1::FetchOffsetsRequest request;
  request.set_group("group");
  request.add_topics()->set_topic("abc");
  request.mutable_topics(0)->mutable_partitions()->Resize(10, 300);
  EXPECT_EQ(WeightOf(request).total, WeightOfText(8) + WeightOfItem(5) + 10 * WeightOfItem(8));
  request.set_group(std::string(4 << 20, 'g'));
  EXPECT_GT(WeightOf(request).total, kMaxRequestWeight);
}

TEST(MessageWeightTest, ABatchCountsOnce) {
  v1::ProduceRequest request;
  request.add_partitions()->set_batch(std::string(5000, 'b'));
  EXPECT_EQ(WeightOf(request).total, WeightOfItem(0) + 5000);
  EXPECT_TRUE(WeightOf(request).has_records);
}

TEST(MessageWeightTest, CountsUnknownFieldsAndRefusesMalformedOnes) {
  const auto weigh = [](const char* bytes) {
    return WeighMessage(Buffer(std::string(bytes)), *v1::FetchOffsetsRequest::descriptor());
  };
  EXPECT_EQ(weigh("").value().total, 0u);
  EXPECT_EQ(weigh("\x78\x01\x78\x01").value().total, 128u);
  for (const char* bytes : {"\x0a\x05xy", "\x78", "\x7b\x7c", "\xff"}) EXPECT_FALSE(weigh(bytes));
}

TEST(MessageWeightTest, AMapWithMoreThanAThousandEntriesIsTooHeavy) {
  v1::AlterConfigsRequest request;
  for (int i = 0; i < 1000; ++i) (*request.mutable_set())[std::to_string(i)];
  EXPECT_LT(WeightOf(request).total, kMaxRequestWeight);
  (*request.mutable_set())["more"];
  EXPECT_GT(WeightOf(request).total, kMaxRequestWeight);
}

}  // namespace
}  // namespace conclave
