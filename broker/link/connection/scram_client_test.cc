#include "broker/link/connection/scram_client.h"

#include <gtest/gtest.h>

namespace conclave::link {
namespace {

TEST(ScramClientTest, FollowsTheExampleOfRfc7677) {
  ScramClient client(v1::SCRAM_MECHANISM_SHA_256, "user", "rOprNGfwEbeRWgbNEkqO");
  EXPECT_EQ(client.FirstMessage(), "n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
  EXPECT_FALSE(client.Verify("v="));
  const std::string nonce = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  EXPECT_EQ(*client.Prove(nonce + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", "pencil"),
            "c=biws," + nonce + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
  EXPECT_TRUE(client.Verify("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
  EXPECT_FALSE(client.Verify("v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
}

TEST(ScramClientTest, EscapesTheUserAndRefusesBadChallenges) {
  ScramClient client(v1::SCRAM_MECHANISM_SHA_512, "a=b,c", "abc");
  EXPECT_EQ(client.FirstMessage(), "n,,n=a=3Db=2Cc,r=abc");
  for (const char* challenge : {"", ",,", "r=other,s=AAAA,i=4096", "r=abcd,s=?,i=4096",
                                "r=abcd,s=AAAA,i=1", "r=abcd,s=AAAA,i=2000000000"}) {
    EXPECT_FALSE(client.Prove(challenge, "secret").ok()) << challenge;
  }
}

}  // namespace
}  // namespace conclave::link
