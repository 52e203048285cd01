#ifndef CONCLAVE_COMMON_SECURITY_OIDC_TESTING_FAKE_PROVIDER_H_
#define CONCLAVE_COMMON_SECURITY_OIDC_TESTING_FAKE_PROVIDER_H_

#include <map>
#include <string>
#include <vector>

#include "common/network/http_client/http_client.h"
#include "common/security/oidc/testing/signing_key.h"

namespace conclave::security {

// Answers calls at once, like an OIDC provider at https://id. A missing page has the status 503.
struct FakeProvider : HttpClient {
  void Send(HttpCall call, Done done) override {
    calls.push_back(call);
    if (!pages.contains(call.url)) return done(HttpAnswer{.status = 503});
    done(HttpAnswer{.status = 200, .body = pages[call.url]});
  }

  void RotateKey() { pages["https://id/keys"] = KeySetOf(key = NewKey()); }

  // Returns a token of the user "ada". `claims` has further members of the JSON object.
  std::string Token(const std::string& claims = R"("aud":"conclave")") const {
    return Sign(key, R"({"iss":"https://id","sub":"ada","exp":1e10,)" + claims + "}");
  }

  SigningKey key = NewKey();
  std::map<std::string, std::string> pages = {
      {"https://id/.well-known/openid-configuration",
       R"({"issuer":"https://id","jwks_uri":"https://id/keys","token_endpoint":"https://id/token",
           "authorization_endpoint":"https://id/auth"})"},
      {"https://id/keys", KeySetOf(key)}};
  std::vector<HttpCall> calls;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_OIDC_TESTING_FAKE_PROVIDER_H_
