#include "common/security/oidc/provider_keys.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::security {

ProviderKeys::ProviderKeys(OidcConfig config, HttpClient& http, const Clock& clock)
    : config_(std::move(config)),
      http_(http),
      clock_(clock),
      verifier_(config_, std::bind_front(&ProviderKeys::HandleUnknownKey, this)) {}

void ProviderKeys::Poll() {
  MutexLock lock(mutex_);
  const MonotonicTime now = clock_.Now();
  if (keys_expire_at_ && now >= *keys_expire_at_) RemoveKeys();
  Duration interval = config_.refresh_interval;
  if (!problem_.ok()) interval = std::min(interval, kRetryInterval);
  if (requested_fetch_ > started_fetch_) interval = kMinFetchInterval;
  if (is_fetching_ || (started_fetch_ > 0 && now - fetch_started_at_ < interval)) return;
  is_fetching_ = true;
  fetch_started_at_ = now;
  ++started_fetch_;
  lock.Unlock();
  DiscoverProvider(http_, config_.issuer, std::bind_front(&ProviderKeys::FinishFetch, this));
}

void ProviderKeys::FinishFetch(const absl::StatusOr<ProviderDescription>& provider) {
  const MutexLock lock(mutex_);
  is_fetching_ = false;
  problem_ = provider.ok() ? UseKeys(provider->key_set) : provider.status();
  if (problem_.ok()) successful_fetch_ = started_fetch_;
}

absl::Status ProviderKeys::UseKeys(const std::string& key_set) {
  const absl::Status usable = verifier_.SetKeys(key_set);
  // An empty set is no outage: the provider has withdrawn its keys.
  const bool is_empty = ErrorCodeOf(usable) == v1::RESOURCE_NOT_FOUND;
  if (is_empty) RemoveKeys();
  if (usable.ok() || is_empty)
    snapshot_ = absl::StrCat(config_.issuer, "\n", clock_.WallNow().unix_millis(), "\n", key_set);
  if (!usable.ok()) {
    return MakeError(v1::INVALID_CONFIG, "cannot use the key set of ", config_.issuer, ": ",
                     usable.message());
  }
  keys_expire_at_ = clock_.Now() + config_.max_key_age;
  return absl::OkStatus();
}

void ProviderKeys::RemoveKeys() {
  verifier_.RemoveKeys();
  keys_expire_at_.reset();
  deciding_fetches_.clear();
}

absl::Status ProviderKeys::HandleUnknownKey(const std::string& token) {
  constexpr size_t kMaxUnknownTokens = 10'000;
  MutexLock lock(mutex_);
  // A forgotten token only gets the retriable error once more.
  if (deciding_fetches_.size() >= kMaxUnknownTokens) deciding_fetches_.clear();
  const uint64_t deciding =
      deciding_fetches_.try_emplace(std::hash<std::string>()(token), started_fetch_ + 1)
          .first->second;
  if (successful_fetch_ >= deciding) return absl::OkStatus();
  requested_fetch_ = std::max(requested_fetch_, deciding);
  lock.Unlock();
  Poll();
  return MakeError(v1::NOT_READY,
                   "the node does not know the key of the token, and is asking the OIDC provider; "
                   "try again. If this lasts, see 'conclave cluster health'");
}

std::optional<std::string> ProviderKeys::TakeSnapshot() {
  const MutexLock lock(mutex_);
  return std::exchange(snapshot_, std::nullopt);
}

absl::Status ProviderKeys::Restore(const std::string& snapshot) {
  const std::vector<std::string> parts = absl::StrSplit(snapshot, absl::MaxSplits('\n', 2));
  int64_t fetched_ms = 0;
  if (parts.size() != 3 || parts[0] != config_.issuer || !absl::SimpleAtoi(parts[1], &fetched_ms))
    return MakeError(v1::INVALID_CONFIG, "it is damaged, or belongs to another issuer");
  const int64_t now_ms = clock_.WallNow().unix_millis();
  if (fetched_ms > now_ms || fetched_ms <= now_ms - config_.max_key_age.milliseconds()) {
    return MakeError(v1::INVALID_CONFIG,
                     "it is older than oidc.keys.max.age.ms, or the clock has been set back");
  }
  const MutexLock lock(mutex_);
  RETURN_IF_ERROR(verifier_.SetKeys(parts[2]));
  keys_expire_at_ =
      clock_.Now() + (config_.max_key_age - Duration::Milliseconds(now_ms - fetched_ms));
  return absl::OkStatus();
}

absl::Status ProviderKeys::problem() const {
  const MutexLock lock(mutex_);
  return problem_;
}

Duration ProviderKeys::RemainingTime() const {
  const MutexLock lock(mutex_);
  return keys_expire_at_ ? std::max(*keys_expire_at_ - clock_.Now(), Duration()) : Duration();
}

}  // namespace conclave::security
