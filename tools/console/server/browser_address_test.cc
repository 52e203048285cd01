#include "tools/console/server/browser_address.h"

#include <gmock/gmock.h>

namespace conclave::tools::console {
namespace {

TEST(BrowserAddressTest, BelievesOnlyTrustedProxies) {
  HttpRequest request{"/", {}, "10.0.0.1:5"};
  EXPECT_EQ(BrowserAddress(request, {"10.0.0.1"}), "10.0.0.1");
  request.headers["x-forwarded-for"] = "10.0.0.3, 10.0.0.2";
  EXPECT_EQ(BrowserAddress(request, {"10.0.0.2"}), "10.0.0.1");
  EXPECT_EQ(BrowserAddress(request, {"10.0.0.1"}), "10.0.0.2");
  EXPECT_EQ(BrowserAddress(request, {"10.0.0.1", "10.0.0.2"}), "10.0.0.3");
}

}  // namespace
}  // namespace conclave::tools::console
