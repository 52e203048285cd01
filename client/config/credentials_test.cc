#include "client/config/credentials.h"

#include <gtest/gtest.h>

#include <fstream>

#include "common/base/types/ids.h"
#include "common/network/tls/authority.h"

namespace conclave::client {
namespace {

std::string NewAuthorityFile(const std::string& name) {
  EXPECT_TRUE(Authority::Create(testing::TempDir() + name, ClusterId::FromRandom(1, 2)).ok());
  return testing::TempDir() + name + "/ca.crt";
}

TEST(CredentialsTest, AClientIdAloneNeedsNoTls) {
  const auto security = LoadCredentials({.client_id = "billing"});
  EXPECT_EQ(security->tls, nullptr);
  EXPECT_EQ(security->authorization, nullptr);
  EXPECT_EQ(security->client_id, "billing");
}

TEST(CredentialsTest, TheHeaderFollowsThePasswordFile) {
  const std::string path = testing::TempDir() + "password";
  std::ofstream(path) << "open sesame\n";
  const auto security = LoadCredentials(
      {.ca_file = NewAuthorityFile("ca1"), .user = "Aladdin", .password_file = path});
  ASSERT_TRUE(security.ok()) << security.status();
  EXPECT_NE(security->tls, nullptr);
  EXPECT_FALSE(security->allows_plain_text);
  // The example of RFC 7617.
  EXPECT_EQ(security->authorization(), "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==");
  std::ofstream(path) << "x";
  EXPECT_EQ(security->authorization(), "Basic QWxhZGRpbjp4");
}

TEST(CredentialsTest, ATokenMustFitIntoAHeader) {
  const std::string ca_file = NewAuthorityFile("ca2");
  EXPECT_EQ(LoadCredentials({.ca_file = ca_file, .token = "a.b"})->authorization(), "Bearer a.b");
  EXPECT_FALSE(LoadCredentials({.ca_file = ca_file, .token = "Bearer a.b"}).ok());
  EXPECT_FALSE(LoadCredentials({.ca_file = ca_file, .token_file = "/no/such/file"}).ok());
}

}  // namespace

}  // namespace conclave::client
