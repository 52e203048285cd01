#include "common/network/http_client/url.h"

#include <gmock/gmock.h>

namespace conclave {
namespace {

TEST(UrlTest, OnlyRealLoopbackHostsCount) {
  for (const char* url : {"http://localhost/a", "http://127.1.2.3:80", "http://[::1]:1/"})
    EXPECT_TRUE(IsLoopbackHttpUrl(url)) << url;
  for (const char* url :
       {"http://127.0.0.1.example", "http://localhost@example", "http://example\\@localhost",
        "http://10.0.0.1", "file://localhost/a", "http://"})
    EXPECT_FALSE(IsLoopbackHttpUrl(url)) << url;
  EXPECT_TRUE(IsHttpsUrl("https://example/a?b"));
  EXPECT_FALSE(IsHttpsUrl("https://example/\n"));
}

TEST(UrlTest, AValueCannotAddAField) {
  EXPECT_EQ(EncodeForm({{"a", "x&b= "}, {"c", ""}, {"d", "-"}}), "a=x%26b%3D%20&d=-");
}

}  // namespace
}  // namespace conclave
