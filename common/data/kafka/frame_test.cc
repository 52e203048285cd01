#include "common/data/kafka/frame.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/escaping.h"
#include "common/data/kafka/messages/consumer_protocol.h"
#include "common/data/kafka/messages/heartbeat.h"
#include "common/data/kafka/messages/metadata.h"

namespace conclave::kafka {
namespace {

Buffer HexFrame(const std::string& hex) { return Buffer(absl::HexStringToBytes(hex)); }

TEST(FrameTest, ReadsAFlexibleRequestHeaderWithTags) {
  Reader in(HexFrame("0003000900000007000163010501ff2a"));
  RequestHeader header;
  ASSERT_EQ(ReadRequestHeader(in, header), absl::OkStatus());
  EXPECT_EQ(header.api_key, 3);
  EXPECT_EQ(header.api_version, 9);
  EXPECT_EQ(header.correlation_id, 7);
  EXPECT_EQ(header.client_id, "c");
  EXPECT_EQ(in.remaining(), 1u);
}

TEST(FrameTest, ReadsTheCertainPartOfAnUnknownHeader) {
  RequestHeader header;
  Reader unknown_version(HexFrame("0012006300000007000163ff"));
  ASSERT_EQ(ReadRequestHeader(unknown_version, header), absl::OkStatus());
  EXPECT_EQ(header.api_version, 99);
  EXPECT_EQ(header.client_id, "c");

  Reader unknown_key(HexFrame("7000000000000008ff"));
  ASSERT_EQ(ReadRequestHeader(unknown_key, header), absl::OkStatus());
  EXPECT_EQ(header.correlation_id, 8);
  EXPECT_FALSE(header.client_id.has_value());
}

TEST(FrameTest, ErrorsNameTheMessageTheVersionAndTheField) {
  MetadataRequest request;
  Reader in(HexFrame("00000001000561"));
  EXPECT_EQ(ReadMessage(in, 1, request).message(),
            "cannot read MetadataRequest version 1: the field Topic.name needs at least 5 bytes, "
            "but only 1 remain");
  EXPECT_EQ(ReadMessage(in, -1, request).message(),
            "cannot read MetadataRequest version -1: the supported versions are 0 to 13");
}

TEST(FrameTest, ASmallFrameCannotFillMuchMemory) {
  // Two million topics with empty names take 4 MB on the network, and over 100 MB as structs.
  Buffer frame = HexFrame("001e8480");
  frame.Append(Slice::FromString(std::string(4'000'000, '\0')));
  Reader in(frame);
  MetadataRequest request;
  EXPECT_EQ(ReadMessage(in, 1, request).message(),
            "cannot read MetadataRequest version 1: the field topics makes the decoded message "
            "larger than the limit of 67108864 bytes of memory; send smaller messages");
  EXPECT_EQ(request.topics->capacity(), 0u);
}

TEST(FrameTest, IgnoresBytesAfterTheMessage) {
  HeartbeatResponse response;
  int32_t correlation_id = 0;
  ASSERT_EQ(ReadResponse(HexFrame("00000009001bffff"), 0, correlation_id, response),
            absl::OkStatus());
  EXPECT_EQ(correlation_id, 9);
  EXPECT_EQ(response.error_code, ErrorCode::kRebalanceInProgress);
}

TEST(FrameTest, ReadsANewerEmbeddedMessageAsTheNewestKnownVersion) {
  std::string bytes = WriteEmbedded(3, ConsumerProtocolSubscription{.rack_id = "rack"}) + "more";
  bytes[1] = 9;
  ConsumerProtocolSubscription subscription;
  ASSERT_EQ(ReadEmbedded(bytes, subscription), absl::OkStatus());
  EXPECT_EQ(subscription.rack_id, "rack");
  bytes[0] = '\xff';
  EXPECT_FALSE(ReadEmbedded(bytes, subscription).ok());
}

}  // namespace
}  // namespace conclave::kafka
