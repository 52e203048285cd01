#include "broker/kafka/security/sasl.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/data/kafka/messages/metadata.h"
#include "common/network/rpc/metadata_methods.h"
#include "common/network/rpc/security_methods.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::kafka {
namespace {

class SaslTest : public KafkaTest {
 protected:
  SaslTest() : KafkaTest({.max_login = Duration::Seconds(60)}, SecurityConfig::Mode::kEnforced) {
    for (const char* name : {"ada", "bob"}) {
      v1::User user;
      user.set_name(name);
      *user.add_credentials() =
          security::CredentialOf(security::HashPassword(v1::SCRAM_MECHANISM_SHA_256, "secret"));
      security_.users.Edit().Put(user);
    }
    gate_->policy().Publish(security_);
    Provide(metadata_methods::kGetMetadata, [](const auto&) {
      v1::GetMetadataResponse response;
      response.add_brokers()->set_broker_id(1);
      return response;
    });
  }

  ErrorCode Handshake(const std::string& mechanism, int16_t version = 1) {
    Send(client_, version, SaslHandshakeRequest{mechanism});
    return Receive<SaslHandshakeResponse>(client_, version).error_code;
  }
  static std::string Plain(const std::string& user, const std::string& password) {
    return '\0' + user + '\0' + password;
  }
  SaslAuthenticateResponse LogIn(const std::string& user, const std::string& password = "secret") {
    EXPECT_EQ(Handshake("PLAIN"), ErrorCode::kNone);
    Send(client_, 2, SaslAuthenticateRequest{Plain(user, password)});
    return Receive<SaslAuthenticateResponse>(client_, 2);
  }
  bool IsServed() {
    if (!client_.is_closed) Send(client_, 12, MetadataRequest());
    return !std::exchange(client_.responses, {}).empty();
  }

  SecurityMetadata security_;
  TestConnection& client_ = Connect();
};

TEST_F(SaslTest, ARequestBeforeTheLoginClosesTheConnection) {
  EXPECT_FALSE(IsServed());
  EXPECT_TRUE(client_.is_closed);
}

TEST_F(SaslTest, ARequestInTheMiddleOfScramClosesTheConnection) {
  ASSERT_EQ(Handshake("SCRAM-SHA-256"), ErrorCode::kNone);
  Send(client_, 2, SaslAuthenticateRequest{"n,,n=ada,r=nonce"});
  EXPECT_THAT(Receive<SaslAuthenticateResponse>(client_, 2).auth_bytes,
              testing::StartsWith("r=nonce"));
  EXPECT_FALSE(IsServed() || client_.is_logged_in);
}

TEST_F(SaslTest, AStartingBrokerSendsNoChallengeThatTheRightPasswordWouldFail) {
  gate_->policy().Publish({});
  gate_->policy().SetOutdated(MakeError(v1::NOT_READY, "starting"));
  ASSERT_EQ(Handshake("SCRAM-SHA-256"), ErrorCode::kNone);
  Send(client_, 2, SaslAuthenticateRequest{"n,,n=ada,r=nonce"});
  EXPECT_TRUE(client_.responses.empty());
  EXPECT_TRUE(client_.is_closed);
}

TEST_F(SaslTest, AWrongPasswordEndsTheConnection) {
  EXPECT_EQ(LogIn("ada", "wrong").error_code, ErrorCode::kSaslAuthenticationFailed);
  EXPECT_TRUE(client_.is_closed && !client_.is_logged_in);
}

TEST_F(SaslTest, NeedsTlsAndAKnownMechanism) {
  client_.proof.is_encrypted = false;
  EXPECT_EQ(Handshake("PLAIN"), ErrorCode::kIllegalSaslState);
  EXPECT_EQ(Ask(1, SaslHandshakeRequest{"OAUTHBEARER"}).error_code,
            ErrorCode::kUnsupportedSaslMechanism);
  EXPECT_EQ(Ask(2, SaslAuthenticateRequest{Plain("ada", "secret")}).error_code,
            ErrorCode::kIllegalSaslState);
}

TEST_F(SaslTest, ASessionLastsUntilItsEndUnlessTheClientLogsInAgain) {
  EXPECT_EQ(LogIn("ada").session_lifetime_ms, 60'000);
  EXPECT_TRUE(client_.is_logged_in);
  scheduler_.RunFor(Duration::Seconds(61));
  EXPECT_EQ(LogIn("ada").error_code, ErrorCode::kNone);
  EXPECT_TRUE(IsServed());
  scheduler_.RunFor(Duration::Seconds(61));
  EXPECT_FALSE(IsServed());
}

TEST_F(SaslTest, AConnectionCannotChangeItsUser) {
  LogIn("ada");
  EXPECT_EQ(LogIn("bob").error_code, ErrorCode::kSaslAuthenticationFailed);
  EXPECT_FALSE(IsServed());
}

TEST_F(SaslTest, ARemovedUserLosesItsConnection) {
  LogIn("ada");
  gate_->policy().Publish({});
  EXPECT_FALSE(IsServed());
}

TEST_F(SaslTest, VersionZeroUsesBareTokens) {
  ASSERT_EQ(Handshake("PLAIN", 0), ErrorCode::kNone);
  client_.handler->OnMessage(Buffer(Plain("ada", "secret")));
  Settle();
  EXPECT_EQ(std::exchange(client_.responses, {}).at(0).size(), 0u);
  EXPECT_TRUE(IsServed());
}

TEST_F(SaslTest, ACertificateNeedsNoSasl) {
  client_.proof.certificate = std::make_shared<PeerCertificate>(PeerCertificate{"carol"});
  EXPECT_TRUE(IsServed() && client_.is_logged_in);
}

}  // namespace

}  // namespace conclave::kafka
