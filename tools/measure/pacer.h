#ifndef CONCLAVE_TOOLS_MEASURE_PACER_H_
#define CONCLAVE_TOOLS_MEASURE_PACER_H_

#include <cstdint>
#include <functional>

#include "common/base/clock/clock.h"
#include "common/base/types/time.h"

namespace conclave::tools {

// The due times of a series of sends at a fixed rate.
class Schedule {
 public:
  // `per_second` must be greater than 0.
  Schedule(MonotonicTime begin, double per_second) : begin_(begin), per_second_(per_second) {}

  // Returns the due time of a send. Send 0 is due at the beginning. The time depends only on the
  // number, so that neither rounding errors nor late sends change later due times.
  MonotonicTime DueAt(uint64_t number) const;

 private:
  const MonotonicTime begin_;
  const double per_second_;
};

// Waits until this time; may return late, but never early.
using SleepUntil = std::function<void(MonotonicTime)>;
// Returns a function that sleeps with the operating system, with a precision of some tens of
// microseconds. It changes the timer settings of the calling thread and must be used on that
// thread.
SleepUntil SystemSleep();

// Calls `send(number, due)` for the numbers from 0 to `count` - 1, each at its due time. If an
// earlier call took too long, the next ones follow without a pause. Measure latencies from `due`:
// then they include the delays that a slow server causes for later sends (no coordinated omission).
//
// The loop ends early if `send` returns false. Returns the number of calls.
uint64_t RunPaced(const Clock& clock, const SleepUntil& sleep_until, const Schedule& schedule,
                  uint64_t count, const std::function<bool(uint64_t, MonotonicTime)>& send);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_MEASURE_PACER_H_
