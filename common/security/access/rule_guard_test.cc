#include "common/security/access/rule_guard.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/raft_methods.h"
#include "common/network/rpc/replication_payloads.h"
#include "common/network/rpc/security_methods.h"
#include "common/security/access/console_client_id.h"
#include "common/security/access/gate_testing.h"

namespace conclave::security {
namespace {

using testing::HasSubstr;

class RuleGuardTest : public GateTest {
 protected:
  using GateTest::GateTest;

  std::shared_ptr<CallGuard> Guard(const MethodRule& rule,
                                   const PeerProof& proof = WithPassword("ada:secret")) {
    return gate_->GuardOf(rule, *Admit(proof));
  }

  const MethodRule fetch_{fetch_methods::kFetch.name};
  const MethodRule replicate_{replication_methods::kReplicate.name};
  const v1::Acl read_ = AclFor("ada", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
};

TEST_F(RuleGuardTest, AnOpenStreamFollowsTheAclsAndThePassword) {
  const auto guard = Guard(fetch_);
  EXPECT_THAT(guard->CheckItem("t").ToString(),
              HasSubstr("conclave acl create --user ada --operation read --topic t'"));
  EXPECT_THAT(audited_,
              HasSubstr(R"("operation":"read","resource":"topic:t","reason":"no ACL allows it")"));
  SetAcl(read_);
  EXPECT_TRUE(guard->HaveAclsChanged());
  EXPECT_FALSE(guard->HaveAclsChanged());
  EXPECT_TRUE(guard->CheckItem("t").ok());
  SetPassword("new");
  EXPECT_EQ(ErrorCodeOf(guard->CheckCall()), v1::LOGIN_EXPIRED);
  EXPECT_EQ(ErrorCodeOf(guard->CheckItem("t")), v1::LOGIN_EXPIRED);
}

TEST_F(RuleGuardTest, AnAclForAllUsersDoesNotCoverAnonymousClients) {
  SetAcl(AclFor("*", v1::ACL_OPERATION_ALL, v1::RESOURCE_TYPE_TOPIC, "*"));
  const auto guard = Guard(fetch_, {});
  EXPECT_EQ(ErrorCodeOf(guard->CheckCall()), v1::AUTHENTICATION_FAILED);
  EXPECT_FALSE(guard->CheckItem("t").ok());
  EXPECT_FALSE(guard->Allows(v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t"));
}

TEST_F(RuleGuardTest, ANodeHasOnlyTheRoleAndTheIdOfItsCertificate) {
  EXPECT_FALSE(Guard(replicate_, WithCertificate({.common_name = "root", .admin_of = cluster_}))
                   ->CheckCall()
                   .ok());
  const MethodRule raft(raft_methods::kMessages.name);
  EXPECT_FALSE(Guard(raft, OfBroker(1))->CheckCall().ok());
  v1::FollowerMessage message;
  EXPECT_TRUE(Guard(replicate_, OfBroker(1))->CheckMessage(message).ok());
  message.mutable_hello();
  EXPECT_FALSE(Guard(replicate_, OfBroker(1))->CheckMessage(message).ok());
  message.mutable_hello()->set_broker_id(1);
  EXPECT_TRUE(Guard(replicate_, OfBroker(1))->CheckMessage(message).ok());
}

TEST_F(RuleGuardTest, ASuggestedCommandHasNothingThatTheClientCouldInject) {
  EXPECT_THAT(Guard(fetch_)->CheckItem("t; rm -rf /").ToString(), HasSubstr("--topic NAME'"));
}

TEST_F(RuleGuardTest, AChangeIsAuditedWithoutItsSecrets) {
  const MethodRule alter(security_methods::kAlterUsers.name);
  v1::AlterUsersRequest request;
  request.add_changes()->set_name("bob");
  request.mutable_changes(0)->add_set()->set_salted_password("hash");
  Guard(alter)->BeginAudit(request)(absl::OkStatus(), nullptr);
  EXPECT_THAT(
      audited_,
      HasSubstr(R"("method":"AlterUsers","request":{"changes":[{"name":"bob","set":[{}]}]})"));
}

TEST_F(RuleGuardTest, PaddingHidesNoChange) {
  const MethodRule remove(admin_methods::kDeleteTopics.name);
  v1::DeleteTopicsRequest request;
  request.add_names("victim");
  request.add_names(std::string(2 << 20, 'x'));
  Guard(remove)->BeginAudit(request)(absl::OkStatus(), nullptr);
  EXPECT_THAT(audited_, HasSubstr(R"("names":["victim","xxx)"));
  EXPECT_LT(audited_.size(), 4000u);
  EXPECT_EQ(ErrorCodeOf(Guard(remove)->CheckMessage(request)), v1::INVALID_REQUEST);
}

TEST_F(RuleGuardTest, AnOrdinaryUserCannotFillTheAuditLog) {
  const MethodRule remove(admin_methods::kDeleteTopics.name);
  v1::DeleteTopicsRequest request;
  for (int i = 0; i < 900; ++i) request.add_names(std::string(1000, '\x01'));
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(Guard(remove)->CheckMessage(request).ok());
    Guard(remove)->BeginAudit(request)(absl::OkStatus(), nullptr);
  }
  EXPECT_EQ(ErrorCodeOf(Guard(remove)->CheckMessage(request)), v1::OVERLOADED);
  SetAcl(AclFor("ada", v1::ACL_OPERATION_ALTER, v1::RESOURCE_TYPE_CLUSTER, "kafka-cluster"));
  EXPECT_TRUE(Guard(remove)->CheckMessage(request).ok());
}

TEST_F(RuleGuardTest, ManyDeniedItemsCostLittle) {
  const MethodRule create(admin_methods::kCreateTopics.name);
  v1::CreateTopicsRequest request;
  for (int i = 0; i <= 10'000; ++i) request.add_topics();
  const auto guard = Guard(create);
  EXPECT_THAT(guard->CheckMessage(request).ToString(), HasSubstr("has 10001 topics"));
  for (int i = 0; i < 100; ++i)
    ASSERT_THAT(guard->CheckItem("t").ToString(), HasSubstr("acl create"));
  EXPECT_EQ(guard->CheckItem("t").message(), "the user lacks the permission");
}

TEST_F(RuleGuardTest, TheStreamsOfAUserShareItsQuota) {
  v1::Quota quota;
  quota.mutable_entity()->set_user("");
  quota.set_fetch_bytes_per_second(1000);
  security_.quotas.Edit().Put(quota);
  gate_->policy().Publish(security_);
  const auto first = Guard(fetch_);
  const auto second = Guard(fetch_);
  first->Charge(2250);
  EXPECT_EQ(second->ThrottleTime(), Duration::Seconds(2));
  EXPECT_EQ(Guard(fetch_, WithCertificate({.common_name = "bob"}))->ThrottleTime(), Duration());
  EXPECT_EQ(Guard(fetch_, OfBroker(1))->Quota(), std::nullopt);
}

class LogOnlyTest : public RuleGuardTest {
 protected:
  LogOnlyTest() : RuleGuardTest(SecurityConfig::Mode::kLogOnly) {}
};

TEST_F(LogOnlyTest, AllowsEverythingAndRecordsWhatItWouldDeny) {
  EXPECT_TRUE(Guard(replicate_, {})->CheckCall().ok());
  EXPECT_THAT(audited_, HasSubstr(R"("outcome":"would-deny","principal":"User:ANONYMOUS")"));
  EXPECT_TRUE(Guard(fetch_)->CheckItem("t").ok());
  EXPECT_THAT(audited_, HasSubstr(R"("outcome":"would-deny","principal":"User:ada")"));
}

TEST_F(LogOnlyTest, StillChecksTheUsersOfTheConsole) {
  EXPECT_TRUE(Guard(fetch_, {.client_id = kConsoleClientId})->CheckItem("t").ok());
  PeerProof proof = WithPassword("ada:secret");
  proof.client_id = kConsoleClientId;
  const auto guard = Guard(fetch_, proof);
  EXPECT_EQ(ErrorCodeOf(guard->CheckItem("t")), v1::TOPIC_AUTHORIZATION_FAILED);
  EXPECT_FALSE(guard->Allows(v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t"));
  SetAcl(read_);
  EXPECT_TRUE(guard->CheckItem("t").ok());
  SetPassword("new");
  EXPECT_EQ(ErrorCodeOf(guard->CheckCall()), v1::LOGIN_EXPIRED);
}

TEST_F(RuleGuardTest, AnAclForASubjectMatchesOnlyTheWholeSubjectOfACertificate) {
  const auto reads = [this](const char* name, const char* subject) {
    return Guard(fetch_, WithCertificate({.common_name = name, .subject = subject}))
        ->CheckItem("t")
        .ok();
  };
  v1::Acl acl = AclFor("CN=ada", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
  SetAcl(acl);
  EXPECT_TRUE(reads("ada", "CN=ada"));
  EXPECT_FALSE(reads("ada", "CN=ada,O=other"));
  EXPECT_FALSE(reads("CN=ada", R"(CN=CN\=ada)"));
  EXPECT_FALSE(Guard(fetch_)->CheckItem("t").ok());
  SetAcl(read_);
  acl.set_deny(true);
  SetAcl(acl);
  EXPECT_THAT(Describe(Guard(fetch_, WithCertificate({.common_name = "ada", .subject = "CN=ada"}))
                           ->CheckItem("t")),
              HasSubstr("An ACL for the subject of its certificate, User:CN=ada, denies it"));
  EXPECT_TRUE(Guard(fetch_)->CheckItem("t").ok());
  const std::string caller =
      SerializeCaller(*Admit(WithCertificate({.common_name = "ada", .subject = "CN=ada"})));
  EXPECT_FALSE(
      gate_->GuardOf(fetch_, *Admit(OfBroker(1), "10.0.0.9:1", caller))->CheckItem("t").ok());
}

TEST_F(RuleGuardTest, AQuotaCanNameASubject) {
  v1::Quota quota;
  quota.mutable_entity()->set_user("CN=ada");
  quota.set_fetch_bytes_per_second(77);
  security_.quotas.Edit().Put(quota);
  gate_->policy().Publish(security_);
  EXPECT_EQ(Guard(fetch_, WithCertificate({.common_name = "ada", .subject = "CN=ada"}))->Quota(),
            77);
  EXPECT_EQ(Guard(fetch_)->Quota(), std::nullopt);
}

TEST_F(RuleGuardTest, OnlyACommitFromOutsideItsGroupIsAudited) {
  const MethodRule rule(group_methods::kCommitOffsets.name);
  ASSERT_TRUE(rule.access().audited());
  v1::CommitOffsetsRequest commit;
  commit.set_group("billing");
  commit.set_member_id("member");
  EXPECT_FALSE(Guard(rule)->BeginAudit(commit));
  commit.set_member_epoch(-1);
  Guard(rule)->BeginAudit(commit)(absl::OkStatus(), nullptr);
  EXPECT_THAT(audited_, HasSubstr(R"("method":"CommitOffsets","resource":"group:billing")"));
}

TEST_F(RuleGuardTest, AnOpenStreamFollowsTheRolesOfItsUser) {
  const auto guard = Guard(fetch_);
  v1::User user = *security_.users->Find("ada");
  for (const bool deny : {false, true}) {
    const std::string role = deny ? "guest" : "reader";
    v1::Acl acl = read_;
    acl.set_principal("Role:" + role);
    acl.set_deny(deny);
    SetAcl(acl);
    EXPECT_TRUE(guard->HaveAclsChanged());
    EXPECT_EQ(guard->CheckItem("t").ok(), deny);
    user.add_roles(role);
    security_.users.Edit().Put(user);
    gate_->policy().Publish(security_);
    EXPECT_TRUE(guard->HaveAclsChanged());
    EXPECT_NE(guard->CheckItem("t").ok(), deny);
  }
}

TEST_F(RuleGuardTest, ARevocationEndsOpenAndForwardedLoginsButNotThoseOfNodes) {
  const PeerProof admin = WithCertificate({.common_name = "root", .admin_of = cluster_, .id = "a"});
  const PeerProof node =
      WithCertificate({.node = NodeName{cluster_, NodeRole::kBroker, 1}, .id = "a"});
  const auto guard = Guard(fetch_, admin);
  const auto forwarded =
      gate_->GuardOf(fetch_, *Admit(OfBroker(2), "10.0.0.2:1", SerializeCaller(*Admit(admin))));
  EXPECT_TRUE(guard->CheckCall().ok() && forwarded->CheckCall().ok());
  v1::RevocationRecord record;
  record.mutable_certificate()->set_id("a");
  security_.revocations.Edit().Apply(record);
  gate_->policy().Publish(security_);
  EXPECT_EQ(ErrorCodeOf(guard->CheckCall()), v1::LOGIN_EXPIRED);
  EXPECT_EQ(ErrorCodeOf(forwarded->CheckCall()), v1::LOGIN_EXPIRED);
  EXPECT_EQ(ErrorCodeOf(Admit(admin).status()), v1::AUTHENTICATION_FAILED);
  EXPECT_TRUE(Guard(replicate_, node)->CheckCall().ok());
}

TEST_F(RuleGuardTest, AClaimedAddressIsLoggedButGivesNoPermission) {
  v1::Acl acl = read_;
  acl.set_host("10.9.9.9");
  SetAcl(acl);
  PeerProof proof = WithPassword("ada:secret");
  proof.forwarded_for = "10.9.9.9";
  EXPECT_FALSE(Guard(fetch_, proof)->CheckItem("t").ok());
  EXPECT_THAT(audited_, HasSubstr(R"("address":"10.0.0.1:1")"));
  EXPECT_THAT(audited_, HasSubstr(R"("no ACL allows it","forwarded_for":"10.9.9.9")"));
  proof.forwarded_for = "somebody else";
  EXPECT_EQ(Admit(proof)->forwarded_for, "");
}

}  // namespace

}  // namespace conclave::security
