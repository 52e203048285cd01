#include "client/admin/security_requests.h"

#include <gtest/gtest.h>

#include "common/security/scram/scram_keys.h"

namespace conclave::client {
namespace {

TEST(SecurityRequestsTest, APasswordIsHashedForBothMechanisms) {
  const v1::UserChange change = PasswordChange("alice", "hunter2");
  ASSERT_EQ(change.set_size(), 2);
  EXPECT_NE(change.set(0).mechanism(), change.set(1).mechanism());
  for (const v1::NewPassword& password : change.set()) {
    EXPECT_TRUE(security::IsPasswordOf(security::CredentialOf(password), "hunter2"));
  }
  EXPECT_EQ(change.SerializeAsString().find("hunter2"), std::string::npos);
}

TEST(NewPasswordTest, NeedsEightBytesOfText) {
  EXPECT_FALSE(CheckNewPassword("1234567").ok());
  EXPECT_FALSE(CheckNewPassword("12345678\xff").ok());
  EXPECT_TRUE(CheckNewPassword("12345678").ok());
}

}  // namespace

}  // namespace conclave::client
