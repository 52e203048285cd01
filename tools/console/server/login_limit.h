#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_LIMIT_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_LIMIT_H_

#include <string>
#include <utility>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/security/access/rate_buckets.h"

namespace conclave::tools::console {

// Limits the wrong logins of each user from each address. The brokers have such a limit, too, but
// they see only the console's address. Without this lower limit, one stranger could use up theirs,
// and so keep a user out. Thread-safe.
class LoginLimit {
 public:
  // Counts an attempt as a failure, or returns OVERLOADED if there were too many.
  absl::Status BeginAttempt(const std::string& host, const std::string& user, MonotonicTime now);
  // Call it after an attempt that has not failed because of its password.
  void Forgive(const std::string& host, const std::string& user, MonotonicTime now);

 private:
  security::RateBuckets<std::pair<std::string, size_t>> failures_;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_LOGIN_LIMIT_H_
