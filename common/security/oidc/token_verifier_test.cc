#include "common/security/oidc/token_verifier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "absl/strings/escaping.h"
#include "common/security/oidc/testing/signing_key.h"

namespace conclave::security {
namespace {

using testing::HasSubstr;

constexpr char kClaims[] = R"({"iss":"provider","aud":["x","conclave"],"sub":"ada","exp":2000})";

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

TEST_F(TokenVerifierTest, ReadsAllGroupsOrRefusesTheToken) {
  TokenVerifier verifier({"provider", "conclave", "", "sub", "realm.groups"});
  ASSERT_TRUE(verifier.SetKeys(KeySetOf(key_)).ok());
  const auto verify = [&](const std::string& claim) {
    return verifier.Verify(Sign(key_, "{" + claim + "," + &kClaims[1]), WallTime());
  };
  EXPECT_THAT(verify(R"("realm":{"groups":["a","b"]})").value().groups,
              testing::ElementsAre("a", "b"));
  EXPECT_THAT(verify(R"("realm.groups":"a")").value().groups, testing::ElementsAre("a"));
  EXPECT_TRUE(verify(R"("realm.groups":[])").value().groups.empty());
  for (const char* unknown : {R"("realm":7)", R"("realm.groups":null)", R"("hasgroups":true)"})
    EXPECT_THAT(verify(unknown).value().groups, testing::ElementsAre("")) << unknown;
  for (const char* claim : {R"("realm.groups":["a",7])", R"("realm.groups":{"a":"b"})",
                            R"("_claim_names":{"realm.groups":"source"})"})
    EXPECT_FALSE(verify(claim).ok()) << claim;
}

TEST_F(TokenVerifierTest, SurvivesDeeplyNestedJson) {
  const auto nested = [](size_t depth) {
    return std::string(depth, '[') + std::string(depth, ']');
  };
  EXPECT_FALSE(verifier_.SetKeys(R"({"keys":[{"kty":"EC","x":)" + nested(100'000) + "}]}").ok());
  EXPECT_NE(Verify(Sign(NewKey(), nested(5000))), "ada");
}

}  // namespace

}  // namespace conclave::security
