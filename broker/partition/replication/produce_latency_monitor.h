#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_PRODUCE_LATENCY_MONITOR_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_PRODUCE_LATENCY_MONITOR_H_

#include <cstdint>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::broker {

// Notices that producers wait longer for their acknowledgements while replicas outside the ISR
// catch up. It compares the geometric mean of the waiting times in each period with that of earlier
// periods without catch-up traffic. It has no I/O. Not thread-safe.
class ProduceLatencyMonitor {
 public:
  // Producers count as delayed if their mean wait exceeds the usual one by this factor.
  static constexpr double kDelayFactor = 1.4;
  // After producers have been delayed for this long, catch-up traffic is at its minimum rate. If
  // they are still delayed, that traffic is not the cause, and the class accepts the current
  // waiting times as normal.
  static constexpr Duration kLongestDelay = Duration::Seconds(10);

  // Reports the time that a produce request has waited for its commit.
  void Add(Duration waited);
  // Returns true if the produce requests since the previous call have waited longer than usual.
  // `has_copied` says whether the broker has sent or received records for a replica outside the ISR
  // meanwhile.
  bool EndPeriod(bool has_copied, MonotonicTime now);

 private:
  // `sum_` and `usual_` use the natural logarithm of each latency in nanoseconds, to get a
  // geometric mean.
  double sum_ = 0;
  uint64_t count_ = 0;
  std::optional<double> usual_;
  std::optional<MonotonicTime> delayed_since_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_PRODUCE_LATENCY_MONITOR_H_
