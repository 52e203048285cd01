#include "tools/console/server/session_cookie.h"

#include <gtest/gtest.h>

namespace conclave::tools::console {

namespace {

TEST(SessionCookieTest, EachPortHasItsOwnCookie) {
  HttpRequest request;
  request.headers = {{"host", "localhost:7501"},
                     {"cookie", "conclave-7500=a; conclave-7501=b; x=c"}};
  EXPECT_EQ(SessionCookie(request).id(), "b");
  EXPECT_EQ(SessionCookie(request).Set("d"), "conclave-7501=d; Path=/; HttpOnly; SameSite=Strict");
}

TEST(SessionCookieTest, WithTlsOnlyASecureCookieCounts) {
  HttpRequest request;
  request.proof.is_encrypted = true;
  request.headers = {{"host", "console.example"}, {"cookie", "conclave-0=a"}};
  EXPECT_EQ(SessionCookie(request).id(), "");
  EXPECT_EQ(SessionCookie(request).Clear(),
            "__Host-conclave-0=; Path=/; HttpOnly; SameSite=Strict; Secure; Max-Age=0");
}

}  // namespace

}  // namespace conclave::tools::console
