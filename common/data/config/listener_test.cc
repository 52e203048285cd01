#include "common/data/config/listener.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace conclave {
namespace {

std::string ListenersError(const std::string& listeners, const std::string& advertised = "") {
  return std::string(ParseListeners(listeners, advertised).status().message());
}

TEST(ListenerTest, ParsesNamesProtocolsAndAdvertisedAddresses) {
  const auto parsed =
      ParseListeners("out=kafka://0.0.0.0:9094, in=grpc://[::1]:7401", " out=Example.com:19094");
  ASSERT_TRUE(parsed.ok()) << parsed.status();
  const std::vector<ListenerConfig> expected = {
      {"out", ListenerProtocol::kKafka, {"0.0.0.0", 9094}, Endpoint{"example.com", 19094}},
      {"in", ListenerProtocol::kGrpc, {"::1", 7401}}};
  EXPECT_EQ(*parsed, expected);
  EXPECT_TRUE(ParseListeners("", "")->empty());
}

TEST(ListenerTest, ErrorsShowTheCorrectForm) {
  using testing::HasSubstr;
  EXPECT_THAT(ListenersError("", "PLAINTEXT://h:9092"), HasSubstr("kafka.advertised.listener"));
  EXPECT_THAT(ListenersError("PLAINTEXT://:9092"), HasSubstr("NAME=kafka://HOST:PORT"));
  EXPECT_THAT(ListenersError("a=http://h:1"), HasSubstr("NAME=kafka://HOST:PORT"));
  EXPECT_THAT(ListenersError("A=kafka://h:1"), HasSubstr("lower-case"));
  EXPECT_THAT(ListenersError("a=kafka://h"), HasSubstr("\"a=kafka://h\" is invalid"));
  EXPECT_THAT(ListenersError("a=kafka://h:1,a=grpc://h:2"), HasSubstr("the same name"));
  EXPECT_THAT(ListenersError("a=kafka://h:1", "b=h:1"), HasSubstr("no listener with this name"));
  EXPECT_THAT(ListenersError("a=kafka://h:1", "h:1"), HasSubstr("NAME=HOST:PORT"));
}

}  // namespace

}  // namespace conclave
