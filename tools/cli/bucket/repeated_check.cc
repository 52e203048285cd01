#include "tools/cli/bucket/repeated_check.h"

#include <chrono>
#include <iostream>
#include <string>
#include <thread>

#include "common/base/bytes/printable.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::tools {

absl::Status RepeatUntilOk(Duration timeout, const std::function<absl::Status()>& check) {
  constexpr Duration kProgressInterval = Duration::Seconds(5);
  const SystemClock clock;
  const MonotonicTime deadline = clock.Now() + timeout;
  for (MonotonicTime next_line = clock.Now() + kProgressInterval;;) {
    const absl::Status result = check();
    const v1::ErrorCode code = ErrorCodeOf(result);
    if (result.ok() || code == v1::TOPIC_AUTHORIZATION_FAILED ||
        code == v1::GROUP_AUTHORIZATION_FAILED || code == v1::CLUSTER_AUTHORIZATION_FAILED)
      return result;
    if (clock.Now() >= deadline)
      return MakeError(v1::REQUEST_TIMED_OUT, "the time limit has passed: ", result.message());
    if (clock.Now() >= next_line) {
      std::cerr << "conclave: waiting: " << Printable(std::string(result.message())) << std::endl;
      next_line = clock.Now() + kProgressInterval;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

}  // namespace conclave::tools
