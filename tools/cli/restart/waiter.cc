#include "tools/cli/restart/waiter.h"

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::tools {

absl::Status Waiter::WaitUntil(const std::string& goal, const Check& check) const {
  const MonotonicTime start = clock_.Now();
  MonotonicTime report_at = start + Duration::Seconds(3);
  for (;;) {
    const absl::StatusOr<std::string> result = check();
    if (!result.ok() && !IsRetriable(result.status())) return result.status();
    const std::string reason = result.ok() ? *result : Describe(result.status());
    if (reason.empty()) return absl::OkStatus();
    const MonotonicTime now = clock_.Now();
    const std::string text =
        absl::StrCat((now - start).milliseconds() / 1000, " s until ", goal, ": ", reason);
    if (now >= start + timeout_) {
      return MakeError(v1::REQUEST_TIMED_OUT, "gave up after waiting " + text);
    }
    if (now >= report_at) {
      progress_ << "  Waiting for " << Printable(text) << std::endl;
      report_at = now + Duration::Seconds(10);
    }
    RETURN_IF_ERROR(pause_());
  }
}

}  // namespace conclave::tools
