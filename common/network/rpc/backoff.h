#ifndef CONCLAVE_COMMON_NETWORK_RPC_BACKOFF_H_
#define CONCLAVE_COMMON_NETWORK_RPC_BACKOFF_H_

#include <algorithm>

#include "common/base/random/random.h"
#include "common/base/types/time.h"

namespace conclave {

// Computes the pauses between the retries of a request. Each pause is twice as long as the one
// before, up to a limit. A random part of up to 20 percent keeps many clients from retrying at the
// same moment. Not thread-safe.
class Backoff {
 public:
  Backoff(Duration first, Duration limit) : first_(first), limit_(limit), next_(first) {}

  Duration Next(Random& random) {
    const Duration pause = next_;
    next_ = std::min(next_ * 2, limit_);
    return pause * random.Between(80, 120) / 100;
  }
  void Reset() { next_ = first_; }

 private:
  Duration first_;
  Duration limit_;
  Duration next_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_BACKOFF_H_
