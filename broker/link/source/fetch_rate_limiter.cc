#include "broker/link/source/fetch_rate_limiter.h"

#include <algorithm>
#include <utility>

#include "common/base/types/strong_int.h"

namespace conclave::link {

void FetchRateLimiter::SetRate(uint64_t bytes_per_second) {
  const MutexLock lock(mutex_);
  if (std::exchange(rate_, bytes_per_second) != bytes_per_second) paid_at_ = MonotonicTime();
}

uint64_t FetchRateLimiter::rate() const {
  const MutexLock lock(mutex_);
  return rate_;
}

int32_t FetchRateLimiter::FetchBytes() const {
  constexpr uint64_t kMaxFetchBytes = 8 << 20;
  const uint64_t limit = rate();
  return static_cast<int32_t>(limit == 0 ? kMaxFetchBytes
                                         : std::min(limit / 8 + 1, kMaxFetchBytes));
}

Duration FetchRateLimiter::Count(size_t bytes, MonotonicTime now) {
  // The limit allows this much time for the fetch itself.
  constexpr Duration kCredit = Duration::Milliseconds(125);
  const MutexLock lock(mutex_);
  if (rate_ == 0 || bytes == 0) return Duration();
  paid_at_ = std::max(paid_at_, now - kCredit) +
             Duration::Microseconds(static_cast<int64_t>(bytes * 1'000'000 / rate_));
  return std::max(paid_at_ - now, Duration());
}

}  // namespace conclave::link
