#include "common/network/rpc/any_message.h"

#include <gtest/gtest.h>

#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/admin.pb.h"

namespace conclave {
namespace {

TEST(AnyMessageTest, ACopyIsIndependent) {
  v1::CreateTopicsRequest request;
  request.set_cluster_id("first");
  AnyMessage original = AnyMessage::Of(request);
  AnyMessage copy = original;
  copy.set_cluster_id("second");
  EXPECT_EQ(original.cluster_id(), "first");
  EXPECT_EQ(copy.Take<v1::CreateTopicsRequest>().cluster_id(), "second");
}

TEST(AnyMessageTest, KeepsPayloadsOutsideOfTheMessage) {
  v1::FetchResponse plain;
  plain.add_partitions()->set_batches("records");
  AnyMessage any(MessageType::Of<fetch_methods::FetchResponse>());
  ASSERT_TRUE(any.Parse(SerializeToBuffer(plain)));
  EXPECT_EQ(any.ByteSize(), any.proto().ByteSizeLong() + 7);
  EXPECT_EQ(any.Serialize().ToString(), plain.SerializeAsString());
  const auto taken = any.Take<fetch_methods::FetchResponse>();
  EXPECT_EQ(taken.message.partitions(0).batches(), "");
  EXPECT_EQ(taken.payloads.at(0).ToString(), "records");
}

TEST(AnyMessageDeathTest, RefusesAnotherType) {
  AnyMessage any = AnyMessage::Of(v1::FetchResponse());
  EXPECT_NE(any.As<v1::FetchResponse>(), nullptr);
  EXPECT_EQ(any.As<v1::FetchRequest>(), nullptr);
  EXPECT_DEATH(any.Take<fetch_methods::FetchResponse>(), "expects another type");
}

}  // namespace
}  // namespace conclave
