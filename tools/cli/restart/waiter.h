#ifndef CONCLAVE_TOOLS_CLI_RESTART_WAITER_H_
#define CONCLAVE_TOOLS_CLI_RESTART_WAITER_H_

#include <functional>
#include <ostream>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/clock/clock.h"

namespace conclave::tools {

// Waits for conditions within a time limit, and reports what it waits for.
class Waiter {
 public:
  // Returns why the condition is not true yet; empty if it is true. After a retriable error the
  // wait continues; any other error ends it.
  using Check = std::function<absl::StatusOr<std::string>()>;
  // Pauses between two checks. An error ends the wait.
  using Pause = std::function<absl::Status()>;

  // `timeout` applies to each wait. The clock and `progress` must outlive this object.
  Waiter(const Clock& clock, Duration timeout, Pause pause, std::ostream& progress)
      : clock_(clock), timeout_(timeout), pause_(std::move(pause)), progress_(progress) {}

  // Repeats `check` until the condition is true. `goal` describes the condition for messages, such
  // as "broker-1 is back". At the time limit, returns REQUEST_TIMED_OUT with the last reason. A
  // long wait prints its reason every ten seconds.
  absl::Status WaitUntil(const std::string& goal, const Check& check) const;

  const Clock& clock() const { return clock_; }
  Duration timeout() const { return timeout_; }

 private:
  const Clock& clock_;
  const Duration timeout_;
  const Pause pause_;
  std::ostream& progress_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_WAITER_H_
