#include "broker/server/transaction/marker_quota.h"

#include "common/base/error/error.h"

namespace conclave::broker {

absl::Status MarkerQuota::Admit(const std::string& user, int64_t bytes_per_second, int partitions,
                                MonotonicTime now) {
  const auto rate = static_cast<double>(bytes_per_second);
  const auto take = [&](double bytes) {
    return buckets_.Take({user, bytes_per_second}, {rate, rate * kBurstSeconds}, bytes, now);
  };
  if (take(0) > Duration()) {
    return MakeError(v1::OVERLOADED,
                     "the markers of this client's transactions exceed its produce quota. Try "
                     "again later, and add only partitions that get records");
  }
  take(static_cast<double>(partitions) * kBytesPerPartition);
  return absl::OkStatus();
}

}  // namespace conclave::broker
