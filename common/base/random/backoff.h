#ifndef CONCLAVE_COMMON_BASE_RANDOM_BACKOFF_H_
#define CONCLAVE_COMMON_BASE_RANDOM_BACKOFF_H_

#include <algorithm>
#include <cstdint>

#include "common/base/random/random.h"
#include "common/base/types/time.h"

namespace conclave {

// Computes the pauses between the retries of a request. Each pause is twice as long as the one
// before, up to a limit.  Not thread-safe.
class Backoff {
 public:
  constexpr Backoff(Duration first, Duration limit) : first_(first), limit_(limit) {}

  // Returns the pause after this many failures in a row.
  Duration After(int64_t failures) const {
    Duration pause = std::min(first_, limit_);
    for (; failures > 1 && Duration() < pause && pause < limit_; --failures)
      pause = pause > limit_ / 2 ? limit_ : pause * 2;
    return pause;
  }
  // Counts a failure, and returns the pause after it.
  Duration Next() { return After(++failures_); }
  // Counts a failure, and returns the pause with a random jitter of up to 20% in either direction.
  // The jitter keeps many clients from retrying at the same moment.
  Duration Next(Random& random) { return Next() * random.Between(80, 120) / 100; }
  int64_t failures() const { return failures_; }
  void Reset() { failures_ = 0; }

 private:
  Duration first_;
  Duration limit_;
  int64_t failures_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_RANDOM_BACKOFF_H_
