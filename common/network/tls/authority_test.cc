#include "common/network/tls/authority.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"
#include "common/network/tls/tls_material.h"

namespace conclave {
namespace {

TEST(AuthorityTest, NeverOverwritesAKey) {
  const TestCertificates test;
  test.User("ada");
  const std::string key = ReadTestFile(test.Path("ca/ca.key"));
  EXPECT_THAT(Authority::Create(test.Path("ca"), test.cluster_id()).status(),
              FailsWith("already exists"));
  EXPECT_THAT(test.authority().IssueClient(test.Path("ca"), "bob"), FailsWith("already exists"));
  EXPECT_THAT(test.authority().IssueClient(test.Path("ada"), "bob"), FailsWith("already exists"));
  EXPECT_THAT(TrustAuthorities({test.Path("ca")}, {test.Path("ca")}),
              FailsWith("directory of an authority"));
  EXPECT_EQ(ReadTestFile(test.Path("ca/ca.key")), key);
}

TEST(AuthorityTest, AllowsOnlyTheSafeOrderOfARotation) {
  const TestCertificates test;
  const auto files = test.Broker("b", 7);
  const auto before = files->material();
  const std::string node = test.Path("b");
  const Authority next = Authority::CreateSuccessor(test.Path("ca2"), test.Path("ca")).value();
  EXPECT_EQ(next.cluster_id(), test.cluster_id());
  EXPECT_THAT(next.Renew(node), FailsWith("conclave cert trust"));
  ASSERT_TRUE(TrustAuthorities({node}, {test.Path("ca"), test.Path("ca2")}).ok());
  EXPECT_THAT(TrustAuthorities({node}, {test.Path("ca2")}), FailsWith("conclave cert renew"));
  ASSERT_TRUE(next.Renew(node).ok());
  ASSERT_TRUE(TrustAuthorities({node}, {test.Path("ca2")}).ok());
  files->Reload();
  const auto after = files->material();
  EXPECT_EQ(after->chain[0].names(), before->chain[0].names());
  EXPECT_NE(after->key_pem, before->key_pem);
  ASSERT_EQ(after->authorities.size(), 1u);
  EXPECT_TRUE(after->chain[0].IsSignedBy(after->authorities[0]));
  EXPECT_FALSE(before->chain[0].IsSignedBy(after->authorities[0]));
}

TEST(AuthorityTest, AWebServerStaysOnlyAServerAfterARotation) {
  const TestCertificates test;
  const std::string server = test.Path("console");
  EXPECT_THAT(test.authority().IssueServer(server, {}), FailsWith("at least one host"));
  ASSERT_TRUE(test.authority().IssueServer(server, {"old.example.com"}).ok());
  const Authority next = Authority::CreateSuccessor(test.Path("ca2"), test.Path("ca")).value();
  ASSERT_TRUE(TrustAuthorities({server}, {test.Path("ca"), test.Path("ca2")}).ok());
  ASSERT_TRUE(next.Renew(server, {"new.example.com"}).ok());
  const auto material = TlsFiles::Load(TlsPaths::InDirectory(server)).value()->material();
  EXPECT_TRUE(material->chain[0].Covers("new.example.com"));
  EXPECT_TRUE(material->cluster_trust.Verify(material->chain, TrustStore::Purpose::kServer).ok());
  EXPECT_FALSE(material->cluster_trust.Verify(material->chain, TrustStore::Purpose::kClient).ok());
}

TEST(AuthorityTest, DoesNotRenewAForgedAdministrator) {
  const TestCertificates test;
  const TestCertificates forger;
  ASSERT_TRUE(forger.authority().IssueAdmin(forger.Path("a"), "ada").ok());
  ASSERT_TRUE(TrustAuthorities({forger.Path("a")}, {test.Path("ca"), forger.Path("ca")}).ok());
  EXPECT_THAT(test.authority().Renew(forger.Path("a")), FailsWith("was not issued"));
}

TEST(AuthorityTest, ACertificateEndsWithItsAuthority) {
  const TestCertificates test;
  ASSERT_TRUE(test.authority().IssueClient(test.Path("u"), "ada", kAuthorityLifetime * 2).ok());
  const auto material = TlsFiles::Load(TlsPaths::InDirectory(test.Path("u"))).value()->material();
  EXPECT_EQ(material->chain[0].not_after(), material->authorities[0].not_after());
}

}  // namespace

}  // namespace conclave
