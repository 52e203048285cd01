#ifndef CONCLAVE_TOOLS_MEASURE_HISTOGRAM_H_
#define CONCLAVE_TOOLS_MEASURE_HISTOGRAM_H_

#include <cstddef>
#include <cstdint>
#include <vector>

namespace conclave::tools {

// A histogram of values from 0 to 2^40 - 1, which are 18 minutes in nanoseconds. Each power of two
// is divided into buckets of equal width, as in HdrHistogram. A percentile is at most 1/1024 above
// the true value, so three digits are significant. The memory is fixed: 248 KiB. Not thread-safe.
class Histogram {
 public:
  static constexpr int kTopBits = 40;
  static constexpr uint64_t kGreatest = (uint64_t{1} << kTopBits) - 1;

  Histogram();

  // Adds a value. In percentiles a value above kGreatest counts as kGreatest; max() returns it
  // unchanged.
  void Add(uint64_t value);
  // Adds all values of another histogram.
  void Merge(const Histogram& other);

  uint64_t count() const { return count_; }
  uint64_t min() const { return count_ > 0 ? min_ : 0; }
  uint64_t max() const { return max_; }
  double Mean() const;
  // Returns the smallest value that is at least as great as `percent` percent of all values. The
  // result may be up to 0.1% too great, but never exceeds max(). Returns 0 if the
  // histogram is empty. `percent` is from 0 to 100.
  uint64_t Percentile(double percent) const;

 private:
  // Each value below 2^11 has its own bucket. Above, each power of two has 2^10 buckets.
  static constexpr int kLinearBits = 11;
  static constexpr size_t kPerPower = size_t{1} << (kLinearBits - 1);
  static constexpr size_t kBuckets = (kTopBits - kLinearBits + 2) * kPerPower;

  static size_t BucketOf(uint64_t value);
  // Returns the greatest value of a bucket.
  static uint64_t TopOf(size_t bucket);

  std::vector<uint64_t> counts_;
  uint64_t count_ = 0;
  uint64_t min_ = 0;
  uint64_t max_ = 0;
  double sum_ = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_MEASURE_HISTOGRAM_H_
