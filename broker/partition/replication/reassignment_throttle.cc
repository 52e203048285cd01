#include "broker/partition/replication/reassignment_throttle.h"

#include <algorithm>

namespace conclave::broker {

size_t ReassignmentThrottle::Allowance(const PartitionId& id, double bytes_per_second,
                                       uint64_t appended, MonotonicTime now) {
  // A copy that could not use its rate may make up for this time, and for this many new bytes.
  constexpr double kBurstSeconds = 0.2;
  constexpr double kMostNewBytes = 8 << 20;
  Bucket& bucket = buckets_.try_emplace(id, Bucket{0, now, appended}).first->second;
  const double burst = bytes_per_second * kBurstSeconds;
  const double earned = bytes_per_second * (now - std::exchange(bucket.filled_at, now)).seconds();
  bucket.bytes = std::max(bucket.bytes, std::min(bucket.bytes + earned, burst));
  bucket.bytes +=
      static_cast<double>(appended - std::min(appended, std::exchange(bucket.appended, appended)));
  bucket.bytes = std::min(bucket.bytes, burst + kMostNewBytes);
  if (bucket.bytes > 0) return static_cast<size_t>(std::clamp(bucket.bytes, 1.0, kMostNewBytes));
  waiting_.insert(id);
  return 0;
}

void ReassignmentThrottle::Sent(const PartitionId& id, size_t bytes) {
  if (const auto found = buckets_.find(id); found != buckets_.end())
    found->second.bytes -= static_cast<double>(bytes);
}

}  // namespace conclave::broker
