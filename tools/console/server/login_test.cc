#include "tools/console/server/login.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools::console {
namespace {

TEST(LoginInHeaderTest, ReadsAPasswordOrAToken) {
  // The header has "ada:se:cret".
  const auto basic = LoginInHeader("basic YWRhOnNlOmNyZXQ=");
  ASSERT_TRUE(basic.ok());
  EXPECT_EQ(basic->user(), "ada");
  EXPECT_EQ(basic->password(), "se:cret");
  EXPECT_EQ(LoginInHeader("Bearer a.b.c").value().token(), "a.b.c");
}

TEST(LoginInHeaderTest, RefusesOtherHeaders) {
  for (const char* header : {"", "Basic", "Basic ", "Basic !", "Basic YWRh", "Digest YTpi"})
    EXPECT_EQ(ErrorCodeOf(LoginInHeader(header).status()), v1::AUTHENTICATION_FAILED) << header;
}

}  // namespace
}  // namespace conclave::tools::console
