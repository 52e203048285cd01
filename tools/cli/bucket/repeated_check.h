#ifndef CONCLAVE_TOOLS_CLI_BUCKET_REPEATED_CHECK_H_
#define CONCLAVE_TOOLS_CLI_BUCKET_REPEATED_CHECK_H_

#include <functional>

#include "absl/status/status.h"
#include "common/base/types/time.h"

namespace conclave::tools {

// Calls `check` five times a second until it returns OK. Its errors describe what the command waits
// for, and are printed as progress. Returns REQUEST_TIMED_OUT with the last error after `timeout`.
absl::Status RepeatUntilOk(Duration timeout, const std::function<absl::Status()>& check);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUCKET_REPEATED_CHECK_H_
