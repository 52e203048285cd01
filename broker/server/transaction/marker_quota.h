#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_QUOTA_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_QUOTA_H_

#include <cstdint>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/security/access/rate_buckets.h"

namespace conclave::broker {

// Limits how fast a user with a produce quota adds partitions to transactions. Each of them gets a
// marker and remembers the producer, even if the transaction has no records. The markers have their
// own allowance, so that the user's records cannot starve its transactions. Thread-safe.
class MarkerQuota {
 public:
  // This is less than the smallest batch. A user who writes to all its added partitions thus
  // reaches the quota for its records first.
  static constexpr int kBytesPerPartition = 64;
  static constexpr int kBurstSeconds = 10;

  // Counts `partitions` against the user's produce quota of `bytes_per_second`. Returns OVERLOADED,
  // and counts nothing, while the earlier partitions exceed the quota.
  absl::Status Admit(const std::string& user, int64_t bytes_per_second, int partitions,
                     MonotonicTime now);

 private:
  // The clients of one user can have different quotas, so the key includes the rate.
  security::RateBuckets<std::pair<std::string, int64_t>> buckets_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_QUOTA_H_
