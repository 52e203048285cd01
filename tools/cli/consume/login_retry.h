#ifndef CONCLAVE_TOOLS_CLI_CONSUME_LOGIN_RETRY_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_LOGIN_RETRY_H_

#include <optional>
#include <ostream>

#include "absl/status/status.h"
#include "common/base/types/time.h"

namespace conclave::tools {

// Lets a running command survive a change of its password. The cluster and the password file never
// change at the same moment, so some logins fail in between.
class LoginRetry {
 public:
  // Logins may fail for `limit`. `warnings` must outlive this object.
  LoginRetry(Duration limit, std::ostream& warnings) : limit_(limit), warnings_(warnings) {}

  // Returns true if `error` is a refused login, and the command should try again. Prints a warning
  // at the first refusal of a series.
  bool ShouldRetry(const absl::Status& error, MonotonicTime now);

 private:
  const Duration limit_;
  std::ostream& warnings_;
  MonotonicTime first_refusal_at_;
  std::optional<MonotonicTime> last_refusal_at_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_LOGIN_RETRY_H_
