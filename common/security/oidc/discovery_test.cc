#include "common/security/oidc/discovery.h"

#include <gmock/gmock.h>

#include "common/security/oidc/testing/fake_provider.h"

namespace conclave::security {
namespace {

TEST(DiscoveryTest, RefusesAnotherIssuerAndUnprotectedEndpoints) {
  FakeProvider provider;
  const auto discover = [&](const std::string& configuration) {
    provider.pages["https://id/.well-known/openid-configuration"] = configuration;
    std::string result;
    DiscoverProvider(provider, "https://id",
                     [&](auto found) { result = found.status().ToString(); });
    return result;
  };
  EXPECT_EQ(discover(R"({"issuer":"https://id","jwks_uri":"https://id/keys"})"), "OK");
  EXPECT_THAT(discover(R"({"issuer":"https://id/","jwks_uri":"https://id/keys"})"),
              testing::HasSubstr("must be exactly"));
  for (const std::string rest :
       {R"("jwks_uri":"http://127.0.0.1/"})", R"("jwks_uri":7})",
        R"("jwks_uri":"https://id/keys","authorization_endpoint":"javascript:x"})"}) {
    EXPECT_THAT(discover(R"({"issuer":"https://id",)" + rest),
                testing::HasSubstr("is not a URL with https"));
  }
}

}  // namespace
}  // namespace conclave::security
