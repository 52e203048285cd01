#include "common/node/security/security_runtime.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "common/base/clock/system_clock.h"

namespace conclave::security {
namespace {

TEST(SecurityRuntimeTest, DoesNotStartWithFilesThatItCannotUse) {
  const SystemClock clock;
  const std::string directory = testing::TempDir() + "/runtime";
  std::filesystem::create_directory(directory);
  SecurityConfig config;
  config.tls_dir = "/tls";
  config.audit_file = directory;
  const auto start = [&] { return SecurityRuntime::Start(config, NodeName(), {directory}, clock); };
  EXPECT_THAT(start().status().ToString(),
              testing::HasSubstr("cannot write the audit log " + directory));
  config.audit_file = directory + "/audit/audit.jsonl";
  config.oidc = {"issuer", "audience", directory + "/keys.json"};
  EXPECT_THAT(start().status().ToString(), testing::HasSubstr("keys.json: the file is missing"));
  config.oidc.reset();
  const auto runtime = start();
  ASSERT_TRUE(runtime.ok());
  EXPECT_EQ((*runtime)->gate()->mode(), SecurityConfig::Mode::kEnforced);
  EXPECT_EQ(std::filesystem::status(directory).permissions() & std::filesystem::perms::others_all,
            std::filesystem::perms::none);
}

}  // namespace

}  // namespace conclave::security
