#include "tools/console/server/single_sign_on.h"

#include <gmock/gmock.h>

#include "common/security/oidc/testing/fake_provider.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::tools::console {
namespace {

class SingleSignOnTest : public testing::Test {
 protected:
  SingleSignOnTest() {
    const auto start = sign_on_.Begin("https://console").value();
    const auto parameter = [&](const std::string& name) {
      return start.url().substr(start.url().find(name) + name.size(), 43);
    };
    nonce_ = R"("nonce":")" + parameter("&nonce=") + R"(",)";
    result_.set_attempt(start.attempt());
    result_.set_state(parameter("&state="));
    result_.set_code("code");
  }

  // Returns the token for the cluster, or the error.
  std::string Finish(const std::string& id_token) {
    provider_->pages["https://id/token"] =
        R"({"access_token":"access","id_token":")" + id_token + R"("})";
    const auto user = sign_on_.Finish(result_, "https://console");
    return user.ok() ? user->token : user.status().ToString();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  security::FakeProvider* const provider_ = new security::FakeProvider();
  SingleSignOn sign_on_{{"https://id", "console"}, std::unique_ptr<HttpClient>(provider_), clock_};
  std::string nonce_;
  v1::console::SignOnResult result_;
};

TEST_F(SingleSignOnTest, ChecksTheIdToken) {
  using testing::HasSubstr;
  const std::string audience = R"("aud":"console")";
  EXPECT_EQ(Finish(provider_->Token(nonce_ + audience)), "access");
  EXPECT_THAT(Finish(provider_->Token(audience)), HasSubstr("nonce"));
  EXPECT_THAT(Finish(provider_->Token(nonce_ + R"("aud":"other")")), HasSubstr("audience"));
  EXPECT_THAT(Finish(provider_->Token(nonce_ + audience + R"(,"azp":"other")")),
              HasSubstr("another client"));
  const std::string old_token = provider_->Token(nonce_ + audience);
  provider_->RotateKey();
  EXPECT_THAT(Finish(old_token), HasSubstr("none of the keys"));
}

TEST_F(SingleSignOnTest, NewAttemptsAndForeignAnswersDoNotReachTheProvider) {
  provider_->calls.clear();
  EXPECT_TRUE(sign_on_.Begin("https://console").ok());
  result_.set_iss("https://other");
  EXPECT_THAT(Finish(""), testing::HasSubstr("another issuer"));
  EXPECT_TRUE(provider_->calls.empty());
}

}  // namespace
}  // namespace conclave::tools::console
