#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_SIGN_ON_ATTEMPTS_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_SIGN_ON_ATTEMPTS_H_

#include <string>

#include "absl/status/statusor.h"
#include "common/base/clock/clock.h"

namespace conclave::tools::console {

// Binds each single sign-on to the browser that has begun it. The browser keeps a random secret,
// and all other values are derived from that secret. The console stores nothing, so unauthenticated
// clients cannot fill a table and evict the attempts of real users. Thread-safe; the clock must
// outlive it.
class SignOnAttempts {
 public:
  static constexpr Duration kMaxAge = Duration::Seconds(600);

  struct Attempt {
    std::string secret;
    std::string state;
    std::string nonce;
    // These are the two values of PKCE with the method S256 (RFC 7636).
    std::string code_verifier;
    std::string code_challenge;
  };

  explicit SignOnAttempts(const Clock& clock);

  Attempt Begin() const;
  // Rebuilds a sign-on attempt when the browser returns from the OIDC provider. Returns
  // AUTHENTICATION_FAILED unless `secret` and `state` come from one recent call of Begin().
  absl::StatusOr<Attempt> Resume(const std::string& secret, const std::string& state) const;

 private:
  Attempt Derive(const std::string& secret) const;

  const Clock& clock_;
  const std::string key_;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_SIGN_ON_ATTEMPTS_H_
