#include "client/config/secret_file.h"

#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>

namespace conclave::client {
namespace {

TEST(SecretFileTest, ReadsOneLineAndKeepsItsSpaces) {
  const std::string path = testing::TempDir() + "one";
  std::ofstream(path) << " a b \r\n";
  EXPECT_EQ(*ReadSecret(path), " a b ");
  for (const std::string& text : {std::string(), std::string("a\nb"), std::string(20000, 'a')}) {
    std::ofstream(path) << text;
    EXPECT_FALSE(ReadSecret(path).ok());
  }
  EXPECT_FALSE(ReadSecret(testing::TempDir()).ok());
}

TEST(SecretFileTest, FollowsChangesAndKeepsTheLastGoodSecret) {
  const std::string path = testing::TempDir() + "changing";
  SecretFile file(path, "old");
  std::ofstream(path) << "new\n";
  EXPECT_EQ(file.Get(), "new");
  std::ofstream(path) << "";
  EXPECT_EQ(file.Get(), "new");
  std::remove(path.c_str());
  EXPECT_EQ(file.Get(), "new");
}

}  // namespace

}  // namespace conclave::client
