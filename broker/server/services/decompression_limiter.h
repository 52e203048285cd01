#ifndef CONCLAVE_BROKER_SERVER_SERVICES_DECOMPRESSION_LIMITER_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_DECOMPRESSION_LIMITER_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/security/access/rate_buckets.h"

namespace conclave::broker {

// Keeps one user from occupying a shard with small batches that expand enormously. It counts only
// the decompression time above the normal time for a batch of that size. Quotas already limit the
// normal time. Thread-safe.
class DecompressionLimiter {
 public:
  // Returns OVERLOADED while decompressing the user's batches takes more than half of the shard's
  // time.
  absl::Status Admit(const std::string& user, MonotonicTime now);
  // Reports how long the check of a compressed batch with `bytes` has taken.
  void Charge(const std::string& user, size_t bytes, Duration took, MonotonicTime now);

 private:
  // A token stands for one second of decompression.
  static constexpr security::RateBuckets<std::string>::Rate kRate{.per_second = 0.5, .burst = 1};

  security::RateBuckets<std::string> buckets_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_DECOMPRESSION_LIMITER_H_
