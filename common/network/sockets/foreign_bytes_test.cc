#include "common/network/sockets/foreign_bytes.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave {
namespace {

TEST(ForeignBytesTest, RecognizesTheFirstBytesOfCommonClients) {
  using namespace std::string_literals;
  EXPECT_EQ(GuessProtocol("\x16\x03\x01\x02"), WireProtocol::kTls);
  EXPECT_EQ(GuessProtocol("GET / HTTP/1.1"), WireProtocol::kHttp);
  EXPECT_EQ(GuessProtocol("PRI * HTTP/2.0"), WireProtocol::kGrpc);
  EXPECT_EQ(GuessProtocol("\0\0\0\x24\0\x12\0\x03"s), WireProtocol::kKafka);
  EXPECT_EQ(GuessProtocol("\0\0\0"s), WireProtocol::kUnknown);
  EXPECT_EQ(GuessProtocol("SSH-2.0-OpenSSH"), WireProtocol::kUnknown);
}

}  // namespace

}  // namespace conclave
