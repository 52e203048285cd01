#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_RATE_CONTROLLER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_RATE_CONTROLLER_H_

#include <cstddef>
#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "broker/partition/replication/produce_latency_monitor.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Limits how fast a broker sends old records to replicas outside the ISR. This catch-up traffic
// goes to new replicas of a reassignment, and to lagging followers
// (docs/decisions/0078-copies-yield.md). The limit falls while the producers of this broker or of a
// receiving broker are delayed, but never below a floor. While producers are not delayed, the limit
// rises and has no maximum.
//
// All shards of a broker share one object. It has no I/O. Thread-safe.
class CatchUpRateController {
 public:
  // The interval at which the rate limit is adjusted.
  static constexpr Duration kPeriod = Duration::Milliseconds(250);
  static constexpr uint64_t kDefaultFloor = 8 << 20;

  // Sets the lowest limit, in bytes per second. It must not be 0.
  void SetFloor(uint64_t bytes_per_second);

  // Reports the time that a produce request has waited for its commit.
  void Committed(Duration waited, MonotonicTime now);

  // --- As a leader

  // Returns how many bytes of catch-up traffic may be sent now. A single batch may exceed this
  // allowance.
  size_t Allowance(MonotonicTime now);
  void Sent(size_t bytes, MonotonicTime now);
  // Reports that producers wait longer than usual at a broker that receives catch-up traffic from
  // this broker.
  void ReceiverIsDelayed(MonotonicTime now);

  // --- As a follower

  // Reports that this broker has received records for a replica outside the ISR.
  void Received(MonotonicTime now);
  // Returns true if this broker's produce latency is raised, so that leaders should slow down their
  // catch-up traffic to this broker.
  bool AreProducersDelayed(MonotonicTime now);

  // Returns the total time for which catch-up traffic was slowed down to protect producers.
  Duration slowdown_time() const;

 private:
  void Advance(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  double NextRate(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable Mutex mutex_;
  ProduceLatencyMonitor delay_ ABSL_GUARDED_BY(mutex_);
  bool is_delayed_ ABSL_GUARDED_BY(mutex_) = false;
  // `floor_` and `rate_` are in bytes per second.
  double floor_ ABSL_GUARDED_BY(mutex_) = kDefaultFloor;
  double rate_ ABSL_GUARDED_BY(mutex_) = kDefaultFloor;
  // The bytes in the token bucket. The value is negative after a batch that exceeded the allowance.
  double allowance_ ABSL_GUARDED_BY(mutex_) = kDefaultFloor / 10;
  MonotonicTime filled_at_ ABSL_GUARDED_BY(mutex_);
  MonotonicTime period_start_ ABSL_GUARDED_BY(mutex_);
  uint64_t sent_in_period_ ABSL_GUARDED_BY(mutex_) = 0;
  // True if the rate limit has delayed catch-up traffic in this period.
  bool has_limited_ ABSL_GUARDED_BY(mutex_) = false;
  bool is_receiver_delayed_ ABSL_GUARDED_BY(mutex_) = false;
  // Until this time, the broker assumes that catch-up traffic is flowing.
  MonotonicTime copies_until_ ABSL_GUARDED_BY(mutex_);
  // Until this time, the broker assumes that it has active producers.
  MonotonicTime has_producers_until_ ABSL_GUARDED_BY(mutex_);
  Duration slowdown_time_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_RATE_CONTROLLER_H_
