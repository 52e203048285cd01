#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_RATE_BUCKETS_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_RATE_BUCKETS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::security {

// Token buckets, one for each key. A bucket may go into debt. Full buckets are removed after a
// while, so clients may choose the keys without exhausting the memory. Thread-safe.
template <class Key>
class RateBuckets {
 public:
  struct Rate {
    double per_second;
    // The tokens of a full bucket.
    double burst;
  };

  // Takes tokens from the bucket of `key`; a negative number puts tokens back. Returns the time
  // until the bucket's balance is no longer negative.
  Duration Take(const Key& key, Rate rate, double tokens, MonotonicTime now) {
    const MutexLock lock(mutex_);
    if (buckets_.size() >= cleanup_at_) {
      std::erase_if(buckets_, [now](const auto& entry) { return entry.second.UsedAt(now) == 0; });
      cleanup_at_ = std::max(kFirstCleanup, 2 * buckets_.size());
    }
    Bucket& bucket = buckets_[key];
    bucket = {std::max(bucket.UsedAt(now) + tokens, 0.0), std::max(now, bucket.time),
              rate.per_second};
    const double seconds =
        std::clamp((bucket.used - rate.burst) / rate.per_second, 0.0, kLongestSeconds);
    return Duration::Nanoseconds(static_cast<int64_t>(seconds * 1e9));
  }

  size_t size() const {
    const MutexLock lock(mutex_);
    return buckets_.size();
  }

 private:
  static constexpr size_t kFirstCleanup = 1024;
  static constexpr double kLongestSeconds = 1e6;

  struct Bucket {
    double used = 0;
    MonotonicTime time;
    double per_second = 0;

    double UsedAt(MonotonicTime now) const {
      return std::max(used - std::max((now - time).seconds(), 0.0) * per_second, 0.0);
    }
  };

  mutable Mutex mutex_;
  std::map<Key, Bucket> buckets_ ABSL_GUARDED_BY(mutex_);
  size_t cleanup_at_ ABSL_GUARDED_BY(mutex_) = kFirstCleanup;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_RATE_BUCKETS_H_
