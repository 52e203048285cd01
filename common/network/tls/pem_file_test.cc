#include "common/network/tls/pem_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <iterator>

#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave {
namespace {

TEST(PemFileTest, KeepsSecretsPrivateAndLeavesNoTemporaryFiles) {
  const TestCertificates test;
  const std::string path = test.Path("new/key");
  ASSERT_TRUE(WritePemFiles({{path, "one", true}}, ExistingFile::kRefuse).ok());
  EXPECT_EQ(std::filesystem::status(path).permissions(), std::filesystem::perms(0600));
  EXPECT_THAT(WritePemFiles({{path, "two", true}}, ExistingFile::kRefuse),
              FailsWith("File exists"));
  EXPECT_EQ(ReadTestFile(path), "one");
  chmod(path.c_str(), 0644);
  ASSERT_TRUE(WritePemFiles({{path, "two", true}}, ExistingFile::kReplace).ok());
  EXPECT_EQ(std::filesystem::status(path).permissions(), std::filesystem::perms(0640));
  EXPECT_EQ(ReadTestFile(path), "two");
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(test.Path("new")), {}), 1);
}

TEST(PemFileTest, DoesNotWaitForAPipe) {
  const TestCertificates test;
  ASSERT_EQ(mkfifo(test.Path("pipe").c_str(), 0600), 0);
  EXPECT_THAT(ReadPemFile(test.Path("pipe")).status(), FailsWith("not a regular file"));
}

}  // namespace

}  // namespace conclave
