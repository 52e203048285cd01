#ifndef CONCLAVE_BROKER_SHARE_TESTING_H_
#define CONCLAVE_BROKER_SHARE_TESTING_H_

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "broker/share/record_acquisition.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {

inline OffsetRange Offsets(int64_t begin, int64_t end) { return {Offset(begin), Offset(end)}; }

// Returns the time at which the monotonic clock and the wall clock both show `ms`.
inline Now AtMs(int64_t ms) {
  return {MonotonicTime() + Duration::Milliseconds(ms), WallTime::FromUnixMillis(ms)};
}

inline std::ostream& operator<<(std::ostream& out, OffsetRange offsets) {
  return out << "[" << offsets.begin << ", " << offsets.end << ")";
}

// Returns a text such as "0-4x1 7-7x2", with the first and last offsets and the delivery counts.
inline std::string TextOf(const std::vector<Delivery>& deliveries) {
  std::string text;
  for (const auto& [offsets, count, is_suspect] : deliveries) {
    text += (text.empty() ? "" : " ") + ToString(offsets.begin) + "-" + ToString(offsets.end - 1) +
            "x" + std::to_string(count);
  }
  return text;
}

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_TESTING_H_
