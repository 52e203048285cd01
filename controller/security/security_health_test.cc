#include "controller/security/security_health.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "common/data/metadata/testing.h"

namespace conclave::controller {
namespace {

std::vector<v1::HealthFinding> FindingsOf(const v1::NodeSecurity& security) {
  v1::DescribeBrokerResponse broker;
  *broker.mutable_security() = security;
  return FindSecurityProblems({}, {{BrokerId(1), broker}}, {});
}

TEST(SecurityHealthTest, LeadsThroughTheMoveToSecurity) {
  v1::NodeSecurity security;
  EXPECT_TRUE(FindingsOf(security).empty());
  security.set_is_insecure(true);
  EXPECT_TRUE(FindingsOf(security).at(0).is_warning());
  EXPECT_THAT(FindingsOf(security).at(0).next_step(),
              testing::HasSubstr("set tls.dir on broker 1"));
  security.set_has_tls(true);
  security.set_would_deny(3);
  EXPECT_THAT(FindingsOf(security).at(0).next_step(), testing::HasSubstr("denied 3 requests"));
  security.set_would_deny(0);
  EXPECT_THAT(FindingsOf(security).at(0).next_step(), testing::HasSubstr("Remove the setting"));
}

TEST(SecurityHealthTest, NamesTheNodeThatStillTrustsAnOldAuthority) {
  v1::DescribeBrokerResponse renewed;
  renewed.mutable_security()->add_authorities("new");
  v1::DescribeBrokerResponse missed = renewed;
  missed.mutable_security()->add_authorities("old");
  const auto findings =
      FindSecurityProblems({}, {{BrokerId(1), renewed}, {BrokerId(2), missed}}, {});
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].cause(), "the authority old is only in ca.crt of broker 2");
}

TEST(SecurityHealthTest, WarnsOfExpiryInProportionToTheLifetime) {
  v1::NodeSecurity security;
  v1::CertificateExpiry& certificate = *security.add_certificates();
  certificate.set_lifetime_seconds(24 * 3600);
  certificate.set_remaining_seconds(8 * 3600);
  EXPECT_TRUE(FindingsOf(security).empty());
  certificate.set_lifetime_seconds(365 * 24 * 3600);
  EXPECT_EQ(FindingsOf(security).at(0).what(), "a certificate of broker 1 expires in 8 hours");
  certificate.set_remaining_seconds(-1);
  EXPECT_FALSE(FindingsOf(security).at(0).is_warning());
}

TEST(SecurityHealthTest, NamesAclsForSubjectsThatAllowSomethingOrCannotMatch) {
  SecurityMetadata security;
  for (const char* name : {"app", "CN=app", "CN=app, O=shop"})
    security.acls.Edit().Add(
        metadata_testing::AclFor(name, v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t"));
  const auto findings = FindSecurityProblems(security, {}, {});
  EXPECT_EQ(findings.at(0).cause(), R"(allow User:CN=app: read on topic "t")");
  EXPECT_EQ(findings.at(1).cause(), R"(allow User:CN=app, O=shop: read on topic "t")");
}

}  // namespace

}  // namespace conclave::controller
