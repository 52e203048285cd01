#include "common/node/security/file_key_source.h"

#include <gmock/gmock.h>

#include <fstream>

#include "common/security/oidc/testing/fake_provider.h"

namespace conclave::security {
namespace {

TEST(FileKeySourceTest, ReportsABadFileAndKeepsItsKeys) {
  const FakeProvider provider;
  const std::string path = testing::TempDir() + "/key-set.json";
  std::ofstream(path) << KeySetOf(provider.key);
  FileKeySource source({"https://id", "conclave", path});
  ASSERT_TRUE(source.Start().ok());
  std::ofstream(path) << "{";
  source.Poll();
  v1::NodeSecurity security;
  source.Describe(security);
  EXPECT_EQ(security.file_problems_size(), 1);
  EXPECT_TRUE(source.verifier().Verify(provider.Token(), WallTime()).ok());
}

}  // namespace
}  // namespace conclave::security
