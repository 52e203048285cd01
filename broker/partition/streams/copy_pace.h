#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_COPY_PACE_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_COPY_PACE_H_

#include <cstddef>
#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "broker/partition/streams/producer_delay.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Limits how fast a broker sends old records to replicas outside the ISR. Such a copy belongs to a
// reassignment, or to a follower that catches up (docs/decisions/0078-copies-yield.md). The limit
// falls while the producers of this broker or of a receiving broker are delayed, but never below a
// floor. While producers are not delayed, the limit rises and has no maximum.
//
// All shards of a broker share one object. It has no I/O. Thread-safe.
class CopyPace {
 public:
  // The limit changes once in each period.
  static constexpr Duration kPeriod = Duration::Milliseconds(250);
  static constexpr uint64_t kDefaultFloor = 8 << 20;

  // Sets the lowest limit, in bytes per second. It must not be 0.
  void SetFloor(uint64_t bytes_per_second);

  // Reports the time that a produce request has waited for its commit.
  void Committed(Duration waited, MonotonicTime now);

  // --- As a leader

  // Returns how many bytes may be sent now. One batch may exceed that.
  size_t Allowance(MonotonicTime now);
  void Sent(size_t bytes, MonotonicTime now);
  // Reports that producers wait longer than usual at a broker that receives a copy from this one.
  void ReceiverIsDelayed(MonotonicTime now);

  // --- As a follower

  // Reports that a part of a copy has arrived.
  void Received(MonotonicTime now);
  // Returns true if the senders of copies should slow down.
  bool AreProducersDelayed(MonotonicTime now);

  // Returns the total time for which copies were slowed down to protect producers.
  Duration slowdown_time() const;

 private:
  void Advance(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  double NextRate(MonotonicTime now) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable Mutex mutex_;
  ProducerDelay delay_ ABSL_GUARDED_BY(mutex_);
  bool is_delayed_ ABSL_GUARDED_BY(mutex_) = false;
  // The unit of both values is bytes per second.
  double floor_ ABSL_GUARDED_BY(mutex_) = kDefaultFloor;
  double rate_ ABSL_GUARDED_BY(mutex_) = kDefaultFloor;
  // The bytes in the token bucket. The value is negative after a batch that exceeded the allowance.
  double allowance_ ABSL_GUARDED_BY(mutex_) = kDefaultFloor / 10;
  MonotonicTime filled_at_ ABSL_GUARDED_BY(mutex_);
  MonotonicTime period_start_ ABSL_GUARDED_BY(mutex_);
  uint64_t sent_in_period_ ABSL_GUARDED_BY(mutex_) = 0;
  // True if a copy has had to wait in this period.
  bool has_limited_ ABSL_GUARDED_BY(mutex_) = false;
  bool is_receiver_delayed_ ABSL_GUARDED_BY(mutex_) = false;
  // Until these times, the broker assumes that a copy is running, and that it has producers.
  MonotonicTime copies_until_ ABSL_GUARDED_BY(mutex_);
  MonotonicTime has_producers_until_ ABSL_GUARDED_BY(mutex_);
  Duration slowdown_time_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_COPY_PACE_H_
