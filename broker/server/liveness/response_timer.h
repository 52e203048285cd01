#ifndef CONCLAVE_BROKER_SERVER_LIVENESS_RESPONSE_TIMER_H_
#define CONCLAVE_BROKER_SERVER_LIVENESS_RESPONSE_TIMER_H_
#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/executor/executor.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Measures how long the broker waits for the CPU and for the network, even without any load
// (docs/decisions/0104-demotion.md).
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped.
class ResponseTimer {
 public:
  explicit ResponseTimer(Executor& executor) : executor_(executor) {}

  void Start() {
    const MonotonicTime due = executor_.clock().Now() + kInterval;
    executor_.PostAt(due, [this, due] {
      AddWaitSince(due);
      Start();
    });
  }
  void AddWaitSince(MonotonicTime start) {
    longest_ = std::max(longest_, executor_.clock().Now() - start);
  }

  // Returns the longest wait since the last result. Returns nullopt until about a second has
  // passed.
  std::optional<Duration> TakeIfDue() {
    const MonotonicTime now = executor_.clock().Now();
    if (now < next_result_) return std::nullopt;
    next_result_ = now + Duration::Milliseconds(900);
    return std::exchange(longest_, Duration());
  }

 private:
  // The interval is no round number, so that the timer does not keep missing periodic pauses, such
  // as those of a CPU quota.
  static constexpr Duration kInterval = Duration::Milliseconds(130);

  Executor& executor_;
  Duration longest_;
  MonotonicTime next_result_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LIVENESS_RESPONSE_TIMER_H_
