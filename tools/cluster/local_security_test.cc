#include "tools/cluster/local_security.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "client/config/credentials.h"
#include "client/config/secret_file.h"
#include "common/base/fs/posix_file_system.h"
#include "common/network/tls/tls_files.h"

namespace conclave::tools {
namespace {

TEST(LocalSecurityTest, CreatesFilesThatNodesAndClientsCanLoad) {
  const std::string dir = testing::TempDir() + "secured";
  std::filesystem::create_directory(dir);
  LocalNode node = ReadLocalNode(dir, {.role = NodeRole::kBroker, .id = 2});
  node.listener = Endpoint{"127.0.0.1", 1};
  const LocalSecurity security(dir);
  EXPECT_FALSE(security.Exists());
  ASSERT_EQ(security.Create(ClusterId::FromRandom(1, 2), {node}), absl::OkStatus());
  EXPECT_TRUE(security.Exists());
  EXPECT_TRUE(TlsFiles::Load(TlsPaths::InDirectory(dir + "/broker-2/tls")).ok());
  EXPECT_TRUE(client::LoadCredentials(security.CertificateLogin()).ok());
  EXPECT_TRUE(security.MustCreateAdmin());
  ASSERT_TRUE(security.MarkAdminCreated().ok());
  EXPECT_FALSE(security.MustCreateAdmin());

  for (const char* bootstrap : {"old:1", "new:1"}) {
    ASSERT_EQ(security.WriteClientFiles(bootstrap, "kafka:2"), absl::OkStatus());
  }
  const auto config = client::LoadClientConfig(security.client_config_file());
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bootstrap, std::vector<std::string>{"new:1"});
  EXPECT_TRUE(client::LoadCredentials(*config).ok());
  PosixFileSystem fs;
  const std::string password = *client::ReadSecret(security.password_file());
  for (const std::string& path : {security.kafka_properties_file(), security.kcat_config_file()}) {
    EXPECT_NE(ReadWholeFile(fs, path, 4096)->find(password), std::string::npos);
    EXPECT_EQ(std::filesystem::status(path).permissions(), std::filesystem::perms(0600));
  }
}

}  // namespace

}  // namespace conclave::tools
