#include "tools/console/server/login_limit.h"

#include <functional>

#include "common/base/error/error.h"

namespace conclave::tools::console {

namespace {

constexpr double kWrongLoginsPerSecond = 0.2;
constexpr double kWrongLoginBurst = 8;

}  // namespace

// The keys have a hash of the user, because strangers choose its length.

absl::Status LoginLimit::BeginAttempt(const std::string& host, const std::string& user,
                                      MonotonicTime now) {
  if (failures_.Take({host, std::hash<std::string>()(user)},
                     {kWrongLoginsPerSecond, kWrongLoginBurst}, 1, now) == Duration())
    return absl::OkStatus();
  Forgive(host, user, now);
  return MakeError(v1::OVERLOADED,
                   "too many logins from your address have failed; wait five seconds");
}

void LoginLimit::Forgive(const std::string& host, const std::string& user, MonotonicTime now) {
  failures_.Take({host, std::hash<std::string>()(user)}, {kWrongLoginsPerSecond, kWrongLoginBurst},
                 -1, now);
}

}  // namespace conclave::tools::console
