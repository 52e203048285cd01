#include "tools/console/server/request_check.h"

#include <gtest/gtest.h>

namespace conclave::tools::console {

namespace {

HttpRequest Post(std::map<std::string, std::string> headers) {
  headers.try_emplace("host", "localhost:7500");
  headers.try_emplace("content-type", "application/json");
  return {.path = "/api/GetHealth", .query = {}, .method = "POST", .headers = std::move(headers)};
}

TEST(RequestCheckTest, AcceptsOnlyItsOwnHostNames) {
  const RequestCheck check({"console.example"},
                           [](const std::string& host) { return host == "covered.example"; });
  for (const char* host : {"localhost", "LOCALHOST:1", "127.3.2.1:7500", "[::1]", "[::1]:80",
                           "console.example", "covered.example:8443"})
    EXPECT_TRUE(check.CheckHost(Post({{"host", host}})).ok()) << host;
  for (const char* host :
       {"", "evil.example", "127.0.0.1.evil.example", "localhost.evil.example:7500", "0.0.0.0:7500",
        "localhost:7500,evil.example", "localhost@evil.example", "10.0.0.1"})
    EXPECT_FALSE(check.CheckHost(Post({{"host", host}})).ok()) << host;
}

TEST(RequestCheckTest, AcceptsOnlyItsOwnOrigin) {
  const RequestCheck check({}, nullptr);
  EXPECT_TRUE(check.CheckOrigin(Post({})).ok());
  EXPECT_TRUE(check
                  .CheckOrigin(Post(
                      {{"origin", "http://localhost:7500"}, {"sec-fetch-site", "same-origin"}}))
                  .ok());
  for (const char* origin : {"", "null", "http://localhost:7501", "https://localhost:7500",
                             "http://localhost:7500.evil.example"})
    EXPECT_FALSE(check.CheckOrigin(Post({{"origin", origin}})).ok()) << origin;
  EXPECT_FALSE(check.CheckOrigin(Post({{"sec-fetch-site", "same-site"}})).ok());
}

TEST(RequestCheckTest, RefusesWhatAFormOrALinkCanSend) {
  const RequestCheck check({}, nullptr);
  EXPECT_TRUE(check.CheckOrigin(Post({{"content-type", "Application/JSON; charset=utf-8"}})).ok());
  EXPECT_FALSE(check.CheckOrigin(Post({{"content-type", "text/plain; application/json"}})).ok());
  HttpRequest get = Post({});
  get.method = "GET";
  EXPECT_FALSE(check.CheckOrigin(get).ok());
}

}  // namespace

}  // namespace conclave::tools::console
