#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_LIMIT_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_LIMIT_H_

#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"
#include "common/security/access/rate_buckets.h"
#include "common/security/access/recent_keys.h"

namespace conclave::tools::console {

// Limits the failed logins of each user from each address. The brokers have such a limit, too, but
// they see only the console's address. Without this lower limit, one attacker could reach the
// brokers' limit and lock a user out of the console. Many addresses together could still reach it,
// so the addresses whose last login has failed also share one limit. Thread-safe.
class LoginLimit {
 public:
  // Counts a login attempt as failed in advance, until Forgive() is called. Returns OVERLOADED if
  // the user has too many failed logins from `host`.
  absl::Status BeginAttempt(const std::string& host, const std::string& user, MonotonicTime now);
  // Undoes the failure that BeginAttempt() has counted. Call it unless the password was wrong.
  void Forgive(const std::string& host, const std::string& user, MonotonicTime now);

 private:
  security::RateBuckets<std::pair<std::string, size_t>> failures_;
  // The shared limit of the addresses in `suspects_`, by user.
  security::RateBuckets<size_t> failures_of_suspects_;
  Mutex mutex_;
  // The pairs of an address and a user whose last login has not succeeded.
  security::RecentKeys suspects_ ABSL_GUARDED_BY(mutex_){Duration::Seconds(600), 50'000};
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_LIMIT_H_
