#include "common/network/tls/peer_verifier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/test_certificates.h"

namespace conclave {
namespace {

class PeerVerifierTest : public testing::Test {
 protected:
  PeerVerifierTest() { Trust(own_, &other_); }

  void Trust(const TestCertificates& cluster, const TestCertificates* clients) {
    verifier_.SetMaterial(
        TlsFiles::Load({.ca_file = cluster.Path("ca/ca.crt"),
                        .client_ca_file = clients == nullptr ? "" : clients->Path("ca/ca.crt")})
            .value()
            ->material());
  }
  std::shared_ptr<const PeerCertificate> Identify(const std::string& directory) {
    return verifier_.Identify(ReadTestFile(directory + "/tls.crt"), "");
  }

  const TestCertificates own_;
  // It has the same cluster id.
  const TestCertificates other_;
  PeerVerifier verifier_;
};

TEST_F(PeerVerifierTest, OnlyTheClustersAuthorityCertifiesNodesAndAdministrators) {
  for (const TestCertificates* test : {&own_, &other_}) {
    test->Broker("b", 3);
    ASSERT_TRUE(test->authority().IssueAdmin(test->Path("a"), "root").ok());
  }
  EXPECT_EQ(Identify(own_.Path("b"))->node, (NodeName{own_.cluster_id(), NodeRole::kBroker, 3}));
  EXPECT_EQ(Identify(own_.Path("a"))->admin_of, own_.cluster_id());
  EXPECT_EQ(Identify(other_.Path("b"))->node, std::nullopt);
  EXPECT_EQ(Identify(other_.Path("a"))->admin_of, std::nullopt);
  EXPECT_EQ(Identify(other_.Path("a"))->common_name, "root");
  EXPECT_TRUE(Identify(other_.Path("a"))->is_valid());
}

TEST_F(PeerVerifierTest, TheCertificateOfAWebServerIdentifiesNobody) {
  ASSERT_TRUE(own_.authority().IssueServer(own_.Path("console"), {"localhost"}).ok());
  EXPECT_FALSE(Identify(own_.Path("console"))->is_valid());
  EXPECT_EQ(Identify(own_.Path("console"))->common_name, "");
}

TEST_F(PeerVerifierTest, FollowsChangesOfTheAuthorities) {
  own_.Broker("b");
  const auto broker = Identify(own_.Path("b"));
  EXPECT_EQ(Identify(own_.Path("b")), broker);
  Trust(other_, &own_);
  EXPECT_FALSE(broker->is_valid());
  EXPECT_EQ(Identify(own_.Path("b"))->node, std::nullopt);
  Trust(other_, nullptr);
  EXPECT_FALSE(Identify(own_.Path("b"))->is_valid());
  EXPECT_EQ(Identify(own_.Path("b"))->common_name, "");
  Trust(own_, nullptr);
  EXPECT_TRUE(broker->is_valid());
  EXPECT_TRUE(Identify(own_.Path("b"))->node.has_value());
}

TEST_F(PeerVerifierTest, RefusesExpiredCertificatesAndGarbage) {
  ASSERT_TRUE(own_.authority().IssueClient(own_.Path("u"), "ada", Duration::Seconds(-1)).ok());
  EXPECT_FALSE(Identify(own_.Path("u"))->is_valid());
  EXPECT_FALSE(verifier_.Identify("garbage", "")->is_valid());
}

}  // namespace

}  // namespace conclave
