#include "common/security/oidc/provider_keys.h"

#include <gmock/gmock.h>

#include "common/base/error/error.h"
#include "common/security/oidc/testing/fake_provider.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::security {
namespace {

class ProviderKeysTest : public testing::Test {
 protected:
  ProviderKeysTest() { keys_.Poll(); }
  void Wait(Duration time) {
    scheduler_.RunFor(time);
    keys_.Poll();
  }
  absl::StatusOr<VerifiedToken> Verify(const std::string& token) {
    return keys_.verifier().Verify(token, clock_.WallNow());
  }

  const OidcConfig config_{"https://id", "conclave", ""};
  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  FakeProvider provider_;
  ProviderKeys keys_{config_, provider_, clock_};
  const std::string token_ = provider_.Token();
};

TEST_F(ProviderKeysTest, UnknownKeysCauseOneFetchWhichDecidesAboutThem) {
  const std::string forged = FakeProvider().Token();
  provider_.RotateKey();
  const std::string rotated = provider_.Token();
  provider_.calls.clear();
  EXPECT_TRUE(IsRetriable(Verify(forged).status()));
  EXPECT_TRUE(IsRetriable(Verify(rotated).status()));
  EXPECT_TRUE(provider_.calls.empty());
  Wait(ProviderKeys::kMinFetchInterval);
  EXPECT_TRUE(Verify(rotated).ok());
  EXPECT_EQ(ErrorCodeOf(Verify(forged).status()), v1::AUTHENTICATION_FAILED);
  EXPECT_EQ(ErrorCodeOf(Verify(Sign(NewKey(), R"({"iss":"other"})")).status()),
            v1::AUTHENTICATION_FAILED);
  Wait(ProviderKeys::kMinFetchInterval);
  EXPECT_EQ(provider_.calls.size(), 2u);
}

TEST_F(ProviderKeysTest, TheProviderCanWithdrawItsLastKey) {
  const VerifiedToken login = Verify(token_).value();
  provider_.pages["https://id/keys"] = "<html>";
  Wait(config_.refresh_interval);
  EXPECT_TRUE(*login.is_key_trusted);
  provider_.pages["https://id/keys"] = R"({"keys":[]})";
  Wait(ProviderKeys::kRetryInterval);
  EXPECT_FALSE(*login.is_key_trusted);
  EXPECT_FALSE(ProviderKeys(config_, provider_, clock_).Restore(keys_.TakeSnapshot().value()).ok());
}

TEST_F(ProviderKeysTest, KeysOutliveTheProviderOnlyForTheirMaximumAge) {
  const auto pages = std::exchange(provider_.pages, {});
  Wait(config_.max_key_age - Duration::Seconds(1));
  const VerifiedToken login = Verify(token_).value();
  EXPECT_FALSE(keys_.problem().ok());
  Wait(Duration::Seconds(1));
  EXPECT_FALSE(*login.is_key_trusted);
  EXPECT_TRUE(IsRetriable(Verify(token_).status()));
  provider_.pages = pages;
  Wait(ProviderKeys::kRetryInterval);
  EXPECT_TRUE(Verify(token_).ok());
}

TEST_F(ProviderKeysTest, ARestartDoesNotExtendTheAge) {
  const std::string snapshot = keys_.TakeSnapshot().value();
  EXPECT_FALSE(
      ProviderKeys({"https://other", "conclave", ""}, provider_, clock_).Restore(snapshot).ok());
  Wait(config_.max_key_age - Duration::Seconds(5));
  ProviderKeys restarted(config_, provider_, clock_);
  EXPECT_TRUE(restarted.Restore(snapshot).ok());
  EXPECT_EQ(restarted.RemainingTime(), Duration::Seconds(5));
  Wait(Duration::Seconds(5));
  EXPECT_FALSE(ProviderKeys(config_, provider_, clock_).Restore(snapshot).ok());
}

}  // namespace
}  // namespace conclave::security
