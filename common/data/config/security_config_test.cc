#include "common/data/config/security_config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "common/data/config/broker_config.h"

namespace conclave {
namespace {

absl::StatusOr<SecurityConfig> SecurityWith(const std::map<std::string, std::string>& values) {
  Settings settings(BrokerSettings());
  EXPECT_TRUE(settings.Set("data.dir", "/data").ok());
  for (const auto& [key, value] : values) EXPECT_TRUE(settings.Set(key, value).ok()) << key;
  return MakeSecurityConfig(settings);
}

TEST(SecurityConfigTest, TwoSettingsChooseTheMode) {
  using Mode = SecurityConfig::Mode;
  EXPECT_EQ(SecurityWith({})->mode(), Mode::kOpen);
  EXPECT_EQ(SecurityWith({{"security.insecure", "true"}})->mode(), Mode::kOpen);
  EXPECT_EQ(SecurityWith({{"tls.dir", "/tls"}, {"security.insecure", "true"}})->mode(),
            Mode::kLogOnly);
  EXPECT_EQ(SecurityWith({{"tls.dir", "/tls"}})->mode(), Mode::kEnforced);
  EXPECT_EQ(SecurityWith({})->audit_file, "");
  EXPECT_EQ(SecurityWith({{"tls.dir", "/tls"}})->audit_file, "/data/audit/audit.jsonl");
}

TEST(SecurityConfigTest, IncompleteSettingsAreRefused) {
  const auto error = [](const std::map<std::string, std::string>& values) {
    return SecurityWith(values).status().ToString();
  };
  EXPECT_THAT(error({{"tls.dir", "/tls"}, {"oidc.issuer", "i"}}),
              testing::HasSubstr("oidc.audience"));
  EXPECT_THAT(error({{"tls.client.ca.file", "/ca"}}), testing::HasSubstr("without tls.dir"));
  EXPECT_THAT(error({{"tls.dir", "/tls"}, {"tls.listener.dirs", "kafka"}}),
              testing::HasSubstr("NAME=DIRECTORY"));
}

}  // namespace

}  // namespace conclave
