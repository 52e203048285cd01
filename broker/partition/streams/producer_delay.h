#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_PRODUCER_DELAY_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_PRODUCER_DELAY_H_

#include <cstdint>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::broker {

// Notices that producers wait longer for their acknowledgements while replicas are copied. It
// compares the geometric mean of the waiting times in each period with that of earlier periods
// without a copy. It has no I/O. Not thread-safe.
class ProducerDelay {
 public:
  // Producers count as delayed if their mean wait exceeds the usual one by this factor.
  static constexpr double kDelayFactor = 1.4;
  // After this time, all copies have slowed down as far as they can. If producers are still
  // delayed, copies are not the cause, and the class accepts the current waiting times as normal.
  static constexpr Duration kLongestDelay = Duration::Seconds(10);

  // Reports the time that a produce request has waited for its commit.
  void Add(Duration waited);
  // Returns true if the produce requests since the previous call have waited longer than usual.
  // `has_copied` says whether the broker has sent or received records for a replica outside the ISR
  // meanwhile.
  bool EndPeriod(bool has_copied, MonotonicTime now);

 private:
  // All times are natural logarithms of nanoseconds.
  double sum_ = 0;
  uint64_t count_ = 0;
  std::optional<double> usual_;
  std::optional<MonotonicTime> delayed_since_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_PRODUCER_DELAY_H_
