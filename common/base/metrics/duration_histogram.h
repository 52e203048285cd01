#ifndef CONCLAVE_COMMON_BASE_METRICS_DURATION_HISTOGRAM_H_
#define CONCLAVE_COMMON_BASE_METRICS_DURATION_HISTOGRAM_H_

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "common/base/types/time.h"

namespace conclave {

// Counts durations in fixed buckets, for a Prometheus histogram. Thread-safe.
class DurationHistogram {
 public:
  // The upper bounds of the buckets in seconds. A last bucket contains everything above them.
  static constexpr std::array<double, 14> kBounds = {
      0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};

  struct Snapshot {
    // The number of durations in each bucket, not cumulative.
    std::array<uint64_t, kBounds.size() + 1> counts = {};
    double sum_seconds = 0;
  };

  void Add(Duration duration) {
    const double seconds = static_cast<double>(duration.nanoseconds()) / 1e9;
    const auto bucket = static_cast<size_t>(
        std::lower_bound(kBounds.begin(), kBounds.end(), seconds) - kBounds.begin());
    counts_[bucket].fetch_add(1, std::memory_order_relaxed);
    sum_ns_.fetch_add(duration.nanoseconds(), std::memory_order_relaxed);
  }

  Snapshot Take() const {
    Snapshot snapshot;
    for (size_t i = 0; i < counts_.size(); ++i) {
      snapshot.counts[i] = counts_[i].load(std::memory_order_relaxed);
    }
    snapshot.sum_seconds = static_cast<double>(sum_ns_.load(std::memory_order_relaxed)) / 1e9;
    return snapshot;
  }

 private:
  std::array<std::atomic<uint64_t>, kBounds.size() + 1> counts_ = {};
  std::atomic<int64_t> sum_ns_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_METRICS_DURATION_HISTOGRAM_H_
