#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_OFFSET_AGE_TRACKER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_OFFSET_AGE_TRACKER_H_

#include <deque>
#include <utility>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Finds the offset below which all records of one log were committed at least a given time ago. It
// uses the broker's monotonic clock, because producers choose the timestamps of their records
// (KAFKA-7190). It keeps about 16 samples, so the result may be late by a sixteenth of that time.
// Not thread-safe.
class OffsetAgeTracker {
 public:
  explicit OffsetAgeTracker(Duration age) : age_(age) {}

  void SetAge(Duration age) { age_ = age; }
  // Samples the high watermark. Call this regularly. Returns true if offset() was updated, because
  // a sampled high watermark has become `age` old.
  bool Update(Offset high_watermark, MonotonicTime now) {
    if (samples_.empty() || now - samples_.back().first >= age_ / 16)
      samples_.emplace_back(now, high_watermark);
    bool has_aged = false;
    for (; !samples_.empty() && now - samples_.front().first >= age_; samples_.pop_front()) {
      offset_ = samples_.front().second;
      has_aged = true;
    }
    return has_aged;
  }
  Offset offset() const { return offset_; }

 private:
  Duration age_;
  std::deque<std::pair<MonotonicTime, Offset>> samples_;
  Offset offset_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_OFFSET_AGE_TRACKER_H_
