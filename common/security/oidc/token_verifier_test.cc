#include "common/security/oidc/token_verifier.h"

#include <cjose/cjose.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <memory>
#include <string>

#include "absl/strings/escaping.h"

namespace conclave::security {
namespace {

using SigningKey = std::shared_ptr<cjose_jwk_t>;
using testing::HasSubstr;

constexpr char kClaims[] = R"({"iss":"provider","aud":["x","conclave"],"sub":"ada","exp":2000})";

SigningKey NewKey() {
  return {cjose_jwk_create_EC_random(CJOSE_JWK_EC_P_256, nullptr), cjose_jwk_release};
}

std::string KeySetOf(const SigningKey& key) {
  const std::unique_ptr<char, void (*)(void*)> json(cjose_jwk_to_json(key.get(), false, nullptr),
                                                    std::free);
  return std::string(R"({"keys":[)") + json.get() + "]}";
}

std::string Sign(const SigningKey& key, const std::string& claims,
                 const char* algorithm = "ES256") {
  const std::shared_ptr<cjose_header_t> header(cjose_header_new(nullptr), cjose_header_release);
  cjose_header_set(header.get(), "alg", algorithm, nullptr);
  const std::shared_ptr<cjose_jws_t> token(
      cjose_jws_sign(key.get(), header.get(), reinterpret_cast<const uint8_t*>(claims.data()),
                     claims.size(), nullptr),
      cjose_jws_release);
  const char* text = "";
  EXPECT_TRUE(cjose_jws_export(token.get(), &text, nullptr));
  return text;
}

class TokenVerifierTest : public testing::Test {
 protected:
  TokenVerifierTest() { EXPECT_TRUE(verifier_.SetKeys(KeySetOf(key_)).ok()); }

  // Returns the user, or the error.
  std::string Verify(const std::string& token, int64_t now_seconds = 1000) {
    const auto verified = verifier_.Verify(token, WallTime::FromUnixMillis(now_seconds * 1000));
    return verified.ok() ? verified->user : std::string(verified.status().message());
  }

  const SigningKey key_ = NewKey();
  TokenVerifier verifier_{{.issuer = "provider", .audience = "conclave", .keys_file = ""}};
};

TEST_F(TokenVerifierTest, ChecksEveryClaim) {
  EXPECT_EQ(Verify(Sign(key_, kClaims)), "ada");
  EXPECT_THAT(Verify(Sign(key_, kClaims), 2000), HasSubstr("expired"));
  EXPECT_THAT(Verify(Sign(key_, R"({"iss":"other","aud":"conclave","sub":"a","exp":2000})")),
              HasSubstr("issuer"));
  EXPECT_THAT(Verify(Sign(key_, R"({"iss":"provider","aud":"x","sub":"a","exp":2000})")),
              HasSubstr("audience"));
  EXPECT_THAT(Verify(Sign(key_, R"({"iss":"provider","aud":"conclave","sub":"a"})")),
              HasSubstr("expiry"));
  EXPECT_THAT(Verify(Sign(key_, R"({"iss":"provider","aud":"conclave","sub":7,"exp":1e300})")),
              HasSubstr("claim sub"));
  EXPECT_THAT(Verify(Sign(key_, R"({"iss":"provider","aud":"conclave","exp":2000,"nbf":1500})")),
              HasSubstr("not valid yet"));
  EXPECT_THAT(Verify(Sign(key_, "[1]")), HasSubstr("issuer"));
}

TEST_F(TokenVerifierTest, AcceptsOnlySignaturesOfItsKeys) {
  EXPECT_THAT(Verify(Sign(NewKey(), kClaims)), HasSubstr("none of the keys"));
  const std::string claims = "." + absl::WebSafeBase64Escape(kClaims) + ".";
  for (const char* header : {R"({"alg":"none"})", R"({"alg":"HS256"})", R"({"alg":7})", "x"}) {
    EXPECT_THAT(Verify(absl::WebSafeBase64Escape(header) + claims), HasSubstr("must be signed"));
  }
  const std::string unsigned_token = absl::WebSafeBase64Escape(R"({"alg":"ES256"})") + claims;
  for (const size_t zeros : {0, 1, 2, 63, 64, 65, 500}) {
    EXPECT_THAT(Verify(unsigned_token + absl::WebSafeBase64Escape(std::string(zeros, '\0'))),
                HasSubstr("none of the keys"));
  }
  EXPECT_THAT(Verify(""), HasSubstr("not a signed"));
}

TEST_F(TokenVerifierTest, KeepsItsKeysAfterABadKeySet) {
  for (const char* bad : {"", "[]", R"({"keys":[7]})", R"({"keys":[{"kty":"oct","k":"AAAA"}]})"})
    EXPECT_FALSE(verifier_.SetKeys(bad).ok()) << bad;
  EXPECT_EQ(Verify(Sign(key_, kClaims)), "ada");
  ASSERT_TRUE(verifier_.SetKeys(KeySetOf(NewKey())).ok());
  EXPECT_NE(Verify(Sign(key_, kClaims)), "ada");
}

TEST_F(TokenVerifierTest, ALoginEndsWhenItsKeyLeavesTheSet) {
  const auto verified = verifier_.Verify(Sign(key_, kClaims), WallTime()).value();
  ASSERT_TRUE(verifier_.SetKeys(KeySetOf(key_)).ok());
  EXPECT_TRUE(*verified.is_key_trusted);
  ASSERT_TRUE(verifier_.SetKeys(KeySetOf(NewKey())).ok());
  EXPECT_FALSE(*verified.is_key_trusted);
}

}  // namespace

}  // namespace conclave::security
