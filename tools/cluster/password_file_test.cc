#include "tools/cluster/password_file.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "client/config/secret_file.h"

namespace conclave::tools {
namespace {

TEST(PasswordFileTest, APasswordFileIsPrivateAndIsNeverReplaced) {
  const std::string path = testing::TempDir() + "generated";
  const auto password = CreatePasswordFile(path);
  ASSERT_TRUE(password.ok()) << password.status();
  EXPECT_EQ(password->size(), 32u);
  EXPECT_EQ(std::filesystem::status(path).permissions(), std::filesystem::perms(0600));
  EXPECT_FALSE(CreatePasswordFile(path).ok());
  EXPECT_EQ(*client::ReadSecret(path), *password);
  EXPECT_NE(*CreatePasswordFile(path + "2"), *password);
}

}  // namespace

}  // namespace conclave::tools
