#include "tools/cli/bundle/tar_archive.h"

#include <gtest/gtest.h>

#include <filesystem>

namespace conclave::tools {
namespace {

// tests/integration/bundle_test.py reads an archive with another implementation of tar.
TEST(TarArchiveTest, FillsWholeBlocks) {
  TarArchive archive("top", 1);
  ASSERT_TRUE(archive.Add("empty", "").ok());
  ASSERT_TRUE(archive.Add("a/b", std::string(513, 'x')).ok());
  EXPECT_FALSE(archive.Add(std::string(101, 'n'), "").ok());
  const std::string bytes = archive.Bytes();
  EXPECT_EQ(bytes.size(), (1 + 3 + 2) * 512);
  EXPECT_STREQ(&bytes[512], "a/b");
  EXPECT_STREQ(&bytes[512 + 124], "00000001001");
  EXPECT_STREQ(&bytes[512 + 345], "top");
}

TEST(TarArchiveTest, NeverOverwritesAFile) {
  const std::string path = ::testing::TempDir() + "/archive.tar.gz";
  const TarArchive archive("top", 1);
  ASSERT_TRUE(archive.WriteCompressed(path).ok());
  EXPECT_FALSE(archive.WriteCompressed(path).ok());
  EXPECT_TRUE(std::filesystem::remove(path));
}

}  // namespace
}  // namespace conclave::tools
