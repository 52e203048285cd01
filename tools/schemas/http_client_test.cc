#include "tools/schemas/http_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "common/base/error/error.h"
#include "common/base/process/file_descriptor.h"

namespace conclave::tools::schemas {

namespace {

TEST(HttpClientTest, AcceptsOnlyOneUrlWithoutALogin) {
  EXPECT_EQ(*ParseRegistryUrl("https://registry/apis/v7/"), "https://registry/apis/v7");
  for (const char* text :
       {"registry:8081", "file:///etc", "http://", "http://a,http://b", "http://me:secret@a"}) {
    const auto url = ParseRegistryUrl(text);
    EXPECT_FALSE(url.ok()) << text;
    EXPECT_THAT(url.status().ToString(), testing::Not(testing::HasSubstr("secret")));
  }
}

TEST(HttpClientTest, DoesNotWaitForEverForASilentServer) {
  const FileDescriptor server(socket(AF_INET, SOCK_STREAM, 0));
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(bind(server.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(listen(server.get(), 1), 0);
  ASSERT_EQ(getsockname(server.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
  const HttpGet get =
      NewHttpClient({"http://127.0.0.1:" + std::to_string(ntohs(address.sin_port))});
  EXPECT_EQ(ErrorCodeOf(get("/", Duration::Milliseconds(50)).status()), v1::NETWORK_EXCEPTION);
}

}  // namespace
}  // namespace conclave::tools::schemas
