#include "common/security/access/password_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "common/security/access/gate_testing.h"

namespace conclave::security {
namespace {

using PasswordCheckerTest = GateTest;

TEST_F(PasswordCheckerTest, AnUnknownUserLooksLikeAWrongPassword) {
  EXPECT_EQ(Admit(WithPassword("ada:wrong")).status(),
            Admit(WithPassword("nobody:secret")).status());
  const auto salt_of = [&](const char* user) {
    return gate_->authenticator().ScramCredentialOf(user, v1::SCRAM_MECHANISM_SHA_256)->salt();
  };
  EXPECT_EQ(salt_of("nobody"), salt_of("nobody"));
  EXPECT_NE(salt_of("nobody"), salt_of("somebody"));
  EXPECT_EQ(salt_of("nobody").size(), salt_of("ada").size());
}

TEST_F(PasswordCheckerTest, GuessesAreLimitedWithoutLockingTheUserOut) {
  ASSERT_TRUE(Admit(WithPassword("ada:secret"), "10.0.0.1:1").ok());
  for (int i = 0; i < PasswordChecker::kFailureBurst; ++i) {
    ASSERT_EQ(ErrorCodeOf(Admit(WithPassword("ada:" + std::to_string(i)), "10.0.0.1:2").status()),
              v1::AUTHENTICATION_FAILED);
  }
  std::vector<v1::ErrorCode> codes;
  const auto begin = [&](const std::string& pair, const char* peer) {
    gate_->Admit(WithPassword(pair), "", {.peer = peer}, executor_,
                 [&](const auto& context) { codes.push_back(ErrorCodeOf(context.status())); });
  };
  // Above the rate, a right password waits like a wrong one, but is then accepted.
  begin("ada:wrong", "10.0.0.1:2");
  begin("ada:secret", "10.0.0.1:3");
  for (int i = 0; i < 8; ++i) begin("ada:more" + std::to_string(i), "10.0.0.1:2");
  // If too many wait, a right guess must look like a wrong one.
  for (const char* guess : {"ada:more", "ada:secret"})
    EXPECT_EQ(ErrorCodeOf(Admit(WithPassword(guess), "10.0.0.1:2").status()), v1::OVERLOADED);
  EXPECT_TRUE(Admit(WithPassword("ada:secret"), "10.0.0.1:1").ok());
  EXPECT_TRUE(Admit(WithPassword("ada:secret"), "10.0.0.2:1").ok());
  EXPECT_TRUE(codes.empty());
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(codes, (std::vector{v1::AUTHENTICATION_FAILED, v1::NONE}));
  scheduler_.RunFor(Duration::Seconds(4));
  EXPECT_EQ(codes.size(), 10u);
}

TEST_F(PasswordCheckerTest, GuessesFromThePortOfAnEarlierLoginAreLimitedToo) {
  ASSERT_TRUE(Admit(WithPassword("ada:secret"), "10.0.0.1:1").ok());
  for (int i = 0; i < 40; ++i) {
    gate_->Admit(WithPassword("ada:" + std::to_string(i)), "", {.peer = "10.0.0.1:1"}, executor_,
                 [](const auto&) {});
  }
  EXPECT_EQ(ErrorCodeOf(Admit(WithPassword("ada:secret"), "10.0.0.1:1").status()), v1::OVERLOADED);
}

TEST_F(PasswordCheckerTest, UnknownUsersHaveTheIterationsOfAllKnownOnes) {
  v1::User user = *security_.users->Find("ada");
  const int usual = user.credentials(0).iterations();
  user.set_name("bob");
  user.mutable_credentials(0)->set_iterations(5000);
  security_.users.Edit().Put(user);
  gate_->policy().Publish(security_);
  std::set<int> seen;
  for (int i = 0; i < 100; ++i)
    seen.insert(gate_->authenticator()
                    .ScramCredentialOf(std::to_string(i), v1::SCRAM_MECHANISM_SHA_256)
                    ->iterations());
  EXPECT_EQ(seen, (std::set{usual, 5000}));
}

TEST_F(PasswordCheckerTest, ManyFirstCallsShareOneCheck) {
  int admitted = 0;
  for (int i = 0; i < 200; ++i) {
    gate_->Admit(WithPassword("ada:secret"), "", {.peer = "10.0.0.1:1"}, executor_,
                 [&](const auto& context) { admitted += context.ok(); });
  }
  scheduler_.RunFor(Duration::Milliseconds(1));
  EXPECT_EQ(admitted, 200);
}

TEST_F(PasswordCheckerTest, AnOldPasswordIsNotRemembered) {
  ASSERT_TRUE(Admit(WithPassword("ada:secret")).ok());
  SetPassword("new");
  EXPECT_FALSE(Admit(WithPassword("ada:secret")).ok());
  EXPECT_TRUE(Admit(WithPassword("ada:new")).ok());
}

}  // namespace

}  // namespace conclave::security
