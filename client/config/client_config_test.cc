#include "client/config/client_config.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

#include "common/base/error/error.h"

namespace conclave::client {
namespace {

std::string WriteConfig(const std::string& name, const std::string& text) {
  const std::filesystem::path path = testing::TempDir() + name;
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path) << text;
  return path;
}

TEST(ClientConfigTest, RelativePathsStartAtTheFile) {
  const auto config = LoadClientConfig(WriteConfig("a/client.toml", R"(
bootstrap = ["a:1", "b:2"]
ca.file = "/etc/ca.crt"
user = "alice"
password.file = "secret"
client.id = "billing")"));
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bootstrap, (std::vector<std::string>{"a:1", "b:2"}));
  EXPECT_EQ(config->ca_file, "/etc/ca.crt");
  EXPECT_EQ(config->password_file, testing::TempDir() + "a/secret");
  EXPECT_EQ(config->client_id, "billing");
  EXPECT_TRUE(config->UsesTls());
}

TEST(ClientConfigTest, ExplainsMistakesWithoutShowingSecrets) {
  const std::map<std::string, std::string> mistakes = {
      {"password = 'hunter2'", "password.file"},
      {"token = 'hunter2'", "token.file"},
      {"cafile = 'x'", "ca.file"},
      {"user = 'a'", "set both"},
      {"key.file = 'k'", "set both"},
      {"user = 'User:a'\npassword.file = 'p'", "':'"},
      {"user = 'a'\npassword.file = 'p'\ntoken.file = 't'", "one login"},
      {"tls = false\ntoken.file = 't'", "need TLS"},
      {"client.id = 'caf\u00e9'", "ASCII"}};
  for (const auto& [text, advice] : mistakes) {
    const absl::Status status = LoadClientConfig(WriteConfig("wrong.toml", text)).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::INVALID_CONFIG) << text;
    EXPECT_NE(status.message().find("wrong.toml"), std::string::npos) << status;
    EXPECT_NE(status.message().find(advice), std::string::npos) << status;
    EXPECT_EQ(status.message().find("hunter2"), std::string::npos) << status;
  }
  EXPECT_FALSE(LoadClientConfig(testing::TempDir()).ok());
}

TEST(ClientConfigTest, TheVariableWinsOverTheFileOfTheUser) {
  setenv("XDG_CONFIG_HOME", (testing::TempDir() + "xdg").c_str(), 1);
  unsetenv("CONCLAVE_CLIENT_CONFIG");
  EXPECT_FALSE(LoadClientConfig()->UsesTls());
  WriteConfig("xdg/conclave/client.toml", "tls = true");
  EXPECT_TRUE(LoadClientConfig()->UsesTls());
  setenv("CONCLAVE_CLIENT_CONFIG", WriteConfig("named.toml", "client.id = 'n'").c_str(), 1);
  EXPECT_EQ(LoadClientConfig()->client_id, "n");
  setenv("CONCLAVE_CLIENT_CONFIG", "/no/such/file", 1);
  EXPECT_EQ(ErrorCodeOf(LoadClientConfig().status()), v1::INVALID_CONFIG);
  unsetenv("CONCLAVE_CLIENT_CONFIG");
}

}  // namespace

}  // namespace conclave::client
