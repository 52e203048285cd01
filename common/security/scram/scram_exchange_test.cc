#include "common/security/scram/scram_exchange.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/escaping.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::security {
namespace {

// The example of RFC 7677, section 3.
constexpr char kServerNonce[] = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
constexpr char kFinalStart[] = "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
constexpr char kProof[] = ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";

v1::NewPassword Pencil() {
  v1::NewPassword password;
  password.set_mechanism(v1::SCRAM_MECHANISM_SHA_256);
  password.set_iterations(4096);
  absl::Base64Unescape("W22ZaJ0SNY7soEsUEjb6gQ==", password.mutable_salt());
  password.set_salted_password(
      absl::HexStringToBytes("c4a49510323ab4f952cac1fa99441939e78ea74d6be81ddf7096e87513dc615d"));
  return password;
}

TEST(ScramExchangeTest, FollowsTheExampleOfTheRfc) {
  ScramExchange exchange(kServerNonce);
  EXPECT_EQ(*exchange.ReadFirst("n,,n=user,r=rOprNGfwEbeRWgbNEkqO"), "user");
  EXPECT_EQ(
      exchange.Challenge(CredentialOf(Pencil())),
      "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
  EXPECT_EQ(exchange.Verify(std::string(kFinalStart) + kProof),
            "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
  for (const std::string& wrong : {std::string(kFinalStart), std::string(kFinalStart) + ",p=",
                                   std::string(kFinalStart) + "x" + kProof, std::string()}) {
    EXPECT_EQ(exchange.Verify(wrong), std::nullopt) << wrong;
  }
}

TEST(ScramExchangeTest, ARecordedLoginCannotBeReplayed) {
  ScramExchange exchange("another");
  ASSERT_TRUE(exchange.ReadFirst("n,,n=user,r=rOprNGfwEbeRWgbNEkqO").ok());
  exchange.Challenge(CredentialOf(Pencil()));
  EXPECT_EQ(exchange.Verify(std::string(kFinalStart) + kProof), std::nullopt);
}

TEST(ScramExchangeTest, ReadsOnlyWellFormedFirstMessages) {
  EXPECT_EQ(*ScramExchange("s").ReadFirst("n,,n=a=2Cb=3D2C,r=c"), "a,b=2C");
  for (const char* message :
       {"", "n,,n=u", "p=tls-unique,,n=u,r=c", "n,a=admin,n=u,r=c", "n,,n=u,r="}) {
    EXPECT_FALSE(ScramExchange("s").ReadFirst(message).ok()) << message;
  }
}

TEST(ScramKeysTest, OnlyTheRightPasswordMatches) {
  EXPECT_TRUE(IsPasswordOf(CredentialOf(Pencil()), "pencil"));
  const v1::NewPassword hashed = HashPassword(v1::SCRAM_MECHANISM_SHA_512, "secret");
  EXPECT_TRUE(IsPasswordOf(CredentialOf(hashed), "secret"));
  EXPECT_FALSE(IsPasswordOf(CredentialOf(hashed), ""));
  EXPECT_NE(hashed.salt(), HashPassword(v1::SCRAM_MECHANISM_SHA_512, "secret").salt());
}

}  // namespace

}  // namespace conclave::security
