#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_SYNC_SCHEDULE_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_SYNC_SCHEDULE_H_

#include <algorithm>
#include <cstdint>

#include "common/base/types/time.h"

namespace conclave::broker {

// Decides when the log of one replica is synced next, and knows whether its last truncation is
// durable. Not thread-safe.
class SyncSchedule {
 public:
  // After a temporary error, the next sync or the next maintenance of the log waits for this long.
  static constexpr Duration kRetryDelay = Duration::Seconds(1);

  // Reports a truncation. After a crash, the removed records could be back. Therefore nothing in
  // the log counts as durable until a sync has finished that started after the truncation.
  void Truncated() { ++truncations_; }
  // Reports that the last truncation is durable without another sync.
  void TruncationIsDurable() { durable_truncations_ = truncations_; }
  bool IsTruncationDurable() const { return durable_truncations_ == truncations_; }

  // Returns true if a needed sync may start now. An urgent sync starts at once, another one only
  // after `interval` since the start of the last one.
  bool IsDue(bool is_urgent, Duration interval, MonotonicTime now) const {
    if (now < not_before_) return false;
    return is_urgent || now >= last_start_ + interval;
  }

  void Started(MonotonicTime now) {
    truncations_at_start_ = truncations_;
    last_start_ = now;
  }
  void Finished() { durable_truncations_ = std::max(durable_truncations_, truncations_at_start_); }
  void Failed(MonotonicTime now) { not_before_ = now + kRetryDelay; }

 private:
  uint64_t truncations_ = 0;
  uint64_t truncations_at_start_ = 0;
  uint64_t durable_truncations_ = 0;
  MonotonicTime last_start_;
  MonotonicTime not_before_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_SYNC_SCHEDULE_H_
