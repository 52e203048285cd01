#ifndef CONCLAVE_COMMON_SECURITY_OIDC_PROVIDER_KEYS_H_
#define CONCLAVE_COMMON_SECURITY_OIDC_PROVIDER_KEYS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/base/clock/clock.h"
#include "common/base/executor/mutex.h"
#include "common/network/http_client/http_client.h"
#include "common/security/oidc/discovery.h"
#include "common/security/oidc/token_verifier.h"

namespace conclave::security {

// Keeps the keys of a TokenVerifier equal to those that the OIDC provider publishes.
//
// A token with an unknown key causes an early fetch. Until that fetch has succeeded, the login gets
// a retriable error, because Kafka's clients treat an authentication failure as fatal. Thread-safe.
class ProviderKeys {
 public:
  // The minimum time between two key fetches. Without it, unauthenticated clients could flood the
  // provider by sending tokens with unknown keys.
  static constexpr Duration kMinFetchInterval = Duration::Seconds(2);
  static constexpr Duration kRetryInterval = Duration::Seconds(10);

  // `clock` must outlive this object. `http` must not call a callback after this object is
  // destroyed.
  ProviderKeys(OidcConfig config, HttpClient& http, const Clock& clock);

  const TokenVerifier& verifier() const { return verifier_; }

  // Removes keys that are too old, and starts a fetch if one is due. Call it every second.
  void Poll();

  // Returns the fetched keys in serialized form, to be stored for the node's next start. Returns
  // nullopt if no key set was fetched since the last call.
  std::optional<std::string> TakeSnapshot();
  // Loads a result of TakeSnapshot(), unless it is too old or belongs to another issuer. Call it
  // before Poll().
  absl::Status Restore(const std::string& snapshot);

  // Returns the error of the last fetch.
  absl::Status problem() const;
  // Returns how long the keys stay valid without the provider; zero if there are none.
  Duration RemainingTime() const;

 private:
  absl::Status HandleUnknownKey(const std::string& token);
  void FinishFetch(const absl::StatusOr<ProviderDescription>& provider);
  absl::Status UseKeys(const std::string& key_set) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RemoveKeys() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const OidcConfig config_;
  HttpClient& http_;
  const Clock& clock_;
  TokenVerifier verifier_;

  mutable Mutex mutex_;
  absl::Status problem_ ABSL_GUARDED_BY(mutex_);
  std::optional<MonotonicTime> keys_expire_at_ ABSL_GUARDED_BY(mutex_);
  std::optional<std::string> snapshot_ ABSL_GUARDED_BY(mutex_);
  bool is_fetching_ ABSL_GUARDED_BY(mutex_) = false;
  MonotonicTime fetch_started_at_ ABSL_GUARDED_BY(mutex_);
  // Fetches are numbered from 1. The next three fields hold the numbers of the last requested, last
  // started and last successful fetch.
  uint64_t requested_fetch_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t started_fetch_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t successful_fetch_ ABSL_GUARDED_BY(mutex_) = 0;
  // Maps the hash of a token with an unknown key to the number of the key fetch that must succeed
  // before the token is rejected.
  std::map<size_t, uint64_t> deciding_fetches_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_OIDC_PROVIDER_KEYS_H_
