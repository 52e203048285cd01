#ifndef CONCLAVE_COMMON_SECURITY_OIDC_TOKEN_VERIFIER_H_
#define CONCLAVE_COMMON_SECURITY_OIDC_TOKEN_VERIFIER_H_

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"
#include "common/data/config/security_config.h"

namespace conclave::security {

struct VerifiedToken {
  std::string user;
  WallTime expiry;
  // Becomes false when SetKeys() removes the key that has signed the token.
  std::shared_ptr<const std::atomic<bool>> is_key_trusted;
  std::vector<std::string> groups;
  // The token's claims that have string values, by claim name.
  std::map<std::string, std::string> texts;
};

// Verifies the access tokens of an OpenID Connect provider: signed JSON Web Tokens (RFC 7519). It
// accepts only the signatures RS, PS and ES with 256, 384 or 512 bits, and only by keys from
// SetKeys(). It never uses a key or an address from a token (RFC 8725). Thread-safe.
class TokenVerifier {
 public:
  // Called for a token that has the expected issuer but an unknown signing key. If the callback
  // returns an error, Verify() returns that error.
  using OnUnknownKey = std::function<absl::Status(const std::string& token)>;

  explicit TokenVerifier(OidcConfig config, OnUnknownKey on_unknown_key = nullptr)
      : config_(std::move(config)), on_unknown_key_(std::move(on_unknown_key)) {}

  // Replaces the keys by those of a JSON Web Key Set. After an error, the old keys stay. The error
  // is RESOURCE_NOT_FOUND if the set is well-formed but has no usable key.
  absl::Status SetKeys(std::string_view key_set);
  void RemoveKeys();

  // Checks the token's signature and claims. Fails with AUTHENTICATION_FAILED and the reason. The
  // error contains no part of the token.
  absl::StatusOr<VerifiedToken> Verify(const std::string& token, WallTime now) const;

 private:
  struct Key;
  using Keys = std::vector<Key>;

  // Returns the key that has signed the token.
  absl::StatusOr<Key> CheckSignature(const std::string& token, const std::string& header,
                                     bool has_right_issuer) const;
  void ReplaceKeys(std::shared_ptr<Keys> keys);

  const OidcConfig config_;
  const OnUnknownKey on_unknown_key_;
  mutable Mutex mutex_;
  std::shared_ptr<const Keys> keys_ ABSL_GUARDED_BY(mutex_);
};

// Returns the members of a JSON object whose values are strings; empty if `json` is not an object.
std::map<std::string, std::string> ParseTextMembers(std::string_view json);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_OIDC_TOKEN_VERIFIER_H_
