#include "tools/cli/consume/login_retry.h"

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

// A consumer repeats a refused login every second. After this time without a refusal, a login has
// therefore succeeded.
constexpr Duration kEndOfSeries = Duration::Seconds(30);

}  // namespace

bool LoginRetry::ShouldRetry(const absl::Status& error, MonotonicTime now) {
  if (ErrorCodeOf(error) != v1::AUTHENTICATION_FAILED) return false;
  if (!last_refusal_at_ || now >= *last_refusal_at_ + kEndOfSeries) {
    first_refusal_at_ = now;
    warnings_ << "conclave: the cluster no longer accepts the credentials. If they have changed, "
                 "update their file; the command tries again for "
              << limit_.seconds() << " s (--timeout): " << Describe(error) << std::endl;
  }
  last_refusal_at_ = now;
  return now < first_refusal_at_ + limit_;
}

}  // namespace conclave::tools
