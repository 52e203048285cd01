#include "common/network/tls/tls_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/test_certificates.h"
#include "common/network/tls/tls_material.h"

namespace conclave {
namespace {

TEST(TlsFilesTest, KeepsTheLastGoodFiles) {
  const TestCertificates test;
  const auto files = test.Broker("b");
  const auto first = files->material();
  const std::string old_key = ReadTestFile(files->paths().key_file);
  ASSERT_TRUE(test.authority().Renew(test.Path("b")).ok());
  const std::string new_key = ReadTestFile(files->paths().key_file);
  for (const std::string& bad : {old_key, new_key.substr(0, 90), std::string()}) {
    WriteTestFile(files->paths().key_file, bad);
    files->Reload();
    EXPECT_EQ(files->material(), first);
    EXPECT_THAT(files->problem(), testing::HasSubstr("tls.key"));
  }
  WriteTestFile(files->paths().key_file, new_key);
  files->Reload();
  files->Reload();
  EXPECT_EQ(files->material()->key_pem, new_key);
  EXPECT_EQ(files->version(), 2u);
  EXPECT_EQ(files->problem(), "");
}

}  // namespace

}  // namespace conclave
