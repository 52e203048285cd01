#ifndef CONCLAVE_BROKER_PARTITION_DISK_TYPICAL_WAIT_H_
#define CONCLAVE_BROKER_PARTITION_DISK_TYPICAL_WAIT_H_

#include <cmath>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::broker {

// The mean of some waits, each weighted by its own length. This is the length of the wait that a
// new record can expect to meet. Many short waits cannot hide a long stall, as they would in a
// plain mean. The result also does not grow with the number of waits, as their maximum would.
class TypicalWait {
 public:
  void Add(Duration wait) {
    const auto length = static_cast<double>(wait.nanoseconds());
    is_empty_ = false;
    sum_ += length;
    sum_of_squares_ += length * length;
  }

  // Returns nullopt if no wait was added.
  std::optional<Duration> Get() const {
    if (is_empty_) return std::nullopt;
    return sum_ == 0 ? Duration() : Duration::Nanoseconds(std::llround(sum_of_squares_ / sum_));
  }

 private:
  bool is_empty_ = true;
  double sum_ = 0;
  double sum_of_squares_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_TYPICAL_WAIT_H_
