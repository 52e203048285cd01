#ifndef CONCLAVE_COMMON_BASE_CLOCK_CLOCK_H_
#define CONCLAVE_COMMON_BASE_CLOCK_CLOCK_H_

#include "common/base/types/time.h"

namespace conclave {

// The source of time. State machines without I/O (docs/architecture.md, principle 1) do not use it:
// their callers pass in the time. Thread-safe.
class Clock {
 public:
  virtual ~Clock() = default;

  // Returns the time for timeouts. It never goes backwards.
  virtual MonotonicTime Now() const = 0;
  // Returns the time for record timestamps and log messages. It may jump forwards and backwards.
  virtual WallTime WallNow() const = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_CLOCK_CLOCK_H_
