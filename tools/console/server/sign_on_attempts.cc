#include "tools/console/server/sign_on_attempts.h"

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::tools::console {

SignOnAttempts::SignOnAttempts(const Clock& clock)
    : clock_(clock), key_(security::SecretRandomBytes(32)) {}

SignOnAttempts::Attempt SignOnAttempts::Begin() const {
  const int64_t deadline_ms = clock_.WallNow().unix_millis() + kMaxAge.milliseconds();
  return Derive(
      absl::StrCat(deadline_ms, ".", absl::WebSafeBase64Escape(security::SecretRandomBytes(32))));
}

absl::StatusOr<SignOnAttempts::Attempt> SignOnAttempts::Resume(const std::string& secret,
                                                               const std::string& state) const {
  Attempt attempt = Derive(secret);
  if (!security::AreSecretsEqual(state, attempt.state)) {
    return MakeError(
        v1::AUTHENTICATION_FAILED,
        "this login did not begin in this tab, or the console has restarted; log in again");
  }
  int64_t deadline_ms = 0;
  if (!absl::SimpleAtoi(secret.substr(0, secret.find('.')), &deadline_ms) ||
      clock_.WallNow().unix_millis() >= deadline_ms) {
    return MakeError(v1::AUTHENTICATION_FAILED,
                     "this login has taken more than ten minutes; log in again");
  }
  return attempt;
}

SignOnAttempts::Attempt SignOnAttempts::Derive(const std::string& secret) const {
  constexpr auto kSha256 = v1::SCRAM_MECHANISM_SHA_256;
  const auto derive = [&](const char* purpose) {
    return absl::WebSafeBase64Escape(
        security::ScramHmac(kSha256, key_, absl::StrCat(purpose, " ", secret)));
  };
  const std::string verifier = derive("verifier");
  return {secret, derive("state"), derive("nonce"), verifier,
          absl::WebSafeBase64Escape(security::ScramHash(kSha256, verifier))};
}

}  // namespace conclave::tools::console
