#include "tools/console/server/login_limit.h"

#include <functional>

#include "common/base/error/error.h"

namespace conclave::tools::console {

namespace {

constexpr double kWrongLoginsPerSecond = 0.2;
constexpr double kWrongLoginBurst = 8;
// These are half of the brokers' limits.
constexpr double kSuspectLoginsPerSecond = 1;
constexpr double kSuspectLoginBurst = 10;

// The keys have a hash of the user, because strangers choose its length.
size_t HashOf(const std::string& user) { return std::hash<std::string>()(user); }

std::string SuspectKey(const std::string& host, const std::string& user) {
  return host + " " + std::to_string(HashOf(user));
}

}  // namespace

absl::Status LoginLimit::BeginAttempt(const std::string& host, const std::string& user,
                                      MonotonicTime now) {
  const auto take_own = [&](double tokens) {
    return failures_.Take({host, HashOf(user)}, {kWrongLoginsPerSecond, kWrongLoginBurst}, tokens,
                          now);
  };
  const auto take_shared = [&](double tokens) {
    return failures_of_suspects_.Take(HashOf(user), {kSuspectLoginsPerSecond, kSuspectLoginBurst},
                                      tokens, now);
  };
  const MutexLock lock(mutex_);
  const double shared_tokens = suspects_.Use(SuspectKey(host, user), now) ? 1 : 0;
  const bool is_within_own = take_own(1) == Duration();
  const bool is_within_shared = take_shared(shared_tokens) == Duration();
  if (is_within_own && is_within_shared) {
    suspects_.Add(SuspectKey(host, user), now);
    return absl::OkStatus();
  }
  take_own(-1);
  take_shared(-shared_tokens);
  return MakeError(v1::OVERLOADED,
                   "too many logins from your address have failed; wait five seconds");
}

void LoginLimit::Forgive(const std::string& host, const std::string& user, MonotonicTime now) {
  failures_.Take({host, HashOf(user)}, {kWrongLoginsPerSecond, kWrongLoginBurst}, -1, now);
  const MutexLock lock(mutex_);
  suspects_.Remove(SuspectKey(host, user));
}

}  // namespace conclave::tools::console
