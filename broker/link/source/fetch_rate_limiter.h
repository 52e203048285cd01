#ifndef CONCLAVE_BROKER_LINK_SOURCE_FETCH_RATE_LIMITER_H_
#define CONCLAVE_BROKER_LINK_SOURCE_FETCH_RATE_LIMITER_H_

#include <cstdint>

#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::link {

// Limits the bytes that all shards of a broker fetch for one link. A fetch may exceed the limit,
// and the next ones then wait longer. Thread-safe.
class FetchRateLimiter {
 public:
  // 0 means no limit.
  void SetRate(uint64_t bytes_per_second);
  // Returns how many bytes one fetch should ask for.
  int32_t FetchBytes() const;
  // Counts fetched bytes, and returns how long the caller must wait before its next fetch.
  Duration Count(size_t bytes, MonotonicTime now);
  // Returns the limit in bytes per second. A throttled caller stops waiting when the limit changes.
  uint64_t rate() const;

 private:
  mutable Mutex mutex_;
  uint64_t rate_ ABSL_GUARDED_BY(mutex_) = 0;
  MonotonicTime paid_at_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_FETCH_RATE_LIMITER_H_
