#ifndef CONCLAVE_CONTROLLER_CORE_BASE_DELAY_HISTORY_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_DELAY_HISTORY_H_

#include <algorithm>
#include <bitset>
#include <cstdint>

#include "common/base/types/time.h"

namespace conclave::controller {

// Remembers which of the last samples of one kind of delay were slow. A broker reports a sample
// about once a second, but only one for a stall of any length. Not thread-safe.
class DelayHistory {
 public:
  void Add(bool is_slow, Duration delay) {
    (samples_ <<= 1)[0] = is_slow;
    const int64_t seconds = is_slow ? (delay.milliseconds() + 999) / 1000 : 1;
    for (auto left = std::clamp<int64_t>(seconds, 1, kMaxSecondsOfSample); left > 0; --left)
      (seconds_ <<= 1)[0] = is_slow;
  }

  // Returns true if nearly all of the last samples were slow, or half of the last 30 seconds.
  bool IsSlow() const { return samples_.count() >= 6 || seconds_.count() >= 15; }
  // Returns true if something that was slow has not recovered. This needs half as much evidence.
  bool StaysSlow() const { return samples_.count() >= 3 || seconds_.count() >= 8; }

 private:
  // One sample counts for at most this long, so that a single outage causes no demotion.
  static constexpr int64_t kMaxSecondsOfSample = 4;

  std::bitset<7> samples_;
  std::bitset<30> seconds_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_DELAY_HISTORY_H_
