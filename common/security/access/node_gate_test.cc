#include "common/security/access/node_gate.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/security/access/gate_testing.h"

namespace conclave::security {
namespace {

using NodeGateTest = GateTest;

TEST_F(NodeGateTest, EachProofGivesItsPrincipal) {
  EXPECT_EQ(Admit({})->login.principal, kAnonymousPrincipal);
  EXPECT_EQ(Admit(WithPassword("ada:secret"))->login.principal, "User:ada");
  EXPECT_FALSE(Admit(WithCertificate({.common_name = "bob"}))->login.is_admin);
  EXPECT_TRUE(Admit(WithCertificate({.common_name = "bob", .admin_of = cluster_}))->login.is_admin);
  EXPECT_EQ(Admit(OfBroker(3))->login.principal, "Node:broker-3");
  EXPECT_THAT(audited_,
              testing::HasSubstr(R"("event":"login","outcome":"ok","principal":"User:ada")"));
}

TEST_F(NodeGateTest, WrongProofsAreRefusedAndLeaveNoSecretInTheAuditLog) {
  const ClusterId other = ClusterId::FromRandom(3, 4);
  PeerProof unencrypted = WithPassword("ada:secret");
  unencrypted.is_encrypted = false;
  for (const PeerProof& proof :
       {unencrypted, WithPassword("secret"), WithPassword("secret:secret"),
        WithPassword("ada:secret2"),
        PeerProof{.is_encrypted = true, .authorization = "Bearer secret"}, WithCertificate({}),
        WithCertificate({.common_name = "*"}), WithCertificate({.common_name = "\xff"}),
        WithCertificate({.common_name = "bob", .admin_of = other}),
        WithCertificate({.node = NodeName{other, NodeRole::kBroker, 1}})}) {
    EXPECT_EQ(ErrorCodeOf(Admit(proof).status()), v1::AUTHENTICATION_FAILED) << proof.authorization;
  }
  EXPECT_THAT(audited_, testing::Not(testing::HasSubstr("secret")));
}

TEST_F(NodeGateTest, OnlyANodeMayForwardAndThenLosesItsOwnRights) {
  const std::string caller =
      SerializeCaller({.login = {.principal = "User:bob"}, .peer = "10.0.0.9:1"});
  EXPECT_EQ(ErrorCodeOf(Admit(WithPassword("ada:secret"), "a:1", caller).status()),
            v1::CLUSTER_AUTHORIZATION_FAILED);
  const auto forwarded = Admit(OfBroker(1), "a:1", caller);
  EXPECT_EQ(forwarded->login.principal, "User:bob");
  EXPECT_EQ(forwarded->peer, "10.0.0.9:1");
  EXPECT_FALSE(forwarded->login.is_admin || forwarded->login.node);
  EXPECT_FALSE(Admit(OfBroker(1), "a:1", caller + "\xff").ok());
  EXPECT_EQ(Admit(OfBroker(1), "a:1", SerializeCaller({}))->login.proof, Login::Proof::kNone);
}

TEST_F(NodeGateTest, ANodeWithOutdatedMetadataAsksTheClientToTryAgain) {
  gate_->policy().SetOutdated(MakeError(v1::NOT_READY, "starting"));
  EXPECT_EQ(ErrorCodeOf(Admit(WithPassword("new:user")).status()), v1::NOT_READY);
}

}  // namespace

}  // namespace conclave::security
