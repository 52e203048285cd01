#include "common/network/tls/certificate.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/signing.h"
#include "common/network/tls/testing/status_matchers.h"

namespace conclave {
namespace {

absl::StatusOr<Certificate> SelfSigned(const CertificateNames& names, int64_t seconds = 100) {
  const PrivateKey key = PrivateKey::Generate();
  return SignCertificate(
      names, key, WallTime::FromUnixMillis(CertificateClockNow().unix_millis() + seconds * 1000),
      nullptr, key);
}

TEST(CertificateTest, CoversExactlyItsHosts) {
  const CertificateNames names{.common_name = "common",
                               .hosts = {"a.example", "*.b.example", "10.0.0.1", "::1"}};
  const Certificate certificate = *SelfSigned(names);
  EXPECT_EQ(certificate.names(), names);
  for (const char* host : {"a.example", "x.b.example", "10.0.0.1", "::1"})
    EXPECT_TRUE(certificate.Covers(host)) << host;
  for (const char* host : {"common", "b.example", "x.a.example", "10.0.0.2"})
    EXPECT_FALSE(certificate.Covers(host)) << host;
}

TEST(CertificateTest, CannotBeSignedWithWrongNames) {
  for (const char* host : {"b1:7400", "a,URI:conclave", "0.0.0.0", "", "a..b"}) {
    EXPECT_THAT(SelfSigned({.common_name = "n", .hosts = {host}}).status(),
                FailsWith("not a host name"))
        << host;
  }
  for (const std::string& name : {std::string(), std::string(65, 'x'), std::string("a\nb")}) {
    EXPECT_THAT(SelfSigned({.common_name = name}).status(), FailsWith("1 to 64"));
  }
}

TEST(CertificateTest, ReportsExpiryAndDamage) {
  EXPECT_THAT(SelfSigned({.common_name = "n"}, -1)->CheckDates("f"), FailsWith("in f expired at"));
  const std::string pem = SelfSigned({.common_name = "n"})->ToPem();
  EXPECT_EQ(Certificate::ParseAll(pem + "a comment\n" + pem, "f")->size(), 2u);
  EXPECT_THAT(Certificate::ParseAll(pem + pem.substr(0, 200), "f").status(),
              FailsWith("incomplete"));
  EXPECT_THAT(Certificate::ParseAll("", "f").status(), FailsWith("does not contain"));
}

}  // namespace

}  // namespace conclave
