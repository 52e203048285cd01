#include "broker/server/services/decompression_limiter.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::broker {

absl::Status DecompressionLimiter::Admit(const std::string& user, MonotonicTime now) {
  if (buckets_.Take(user, kRate, 0, now) <= Duration()) return absl::OkStatus();
  return MakeError(v1::OVERLOADED, "the batches of " + user +
                                       " take too long to decompress, so this one was not stored. "
                                       "Send it again later, or without compression");
}

void DecompressionLimiter::Charge(const std::string& user, size_t bytes, Duration took,
                                  MonotonicTime now) {
  constexpr double kOrdinarySecondsOfBatch = 50e-6;
  constexpr double kOrdinarySecondsOfByte = 100e-9;
  const double excess = took.seconds() - kOrdinarySecondsOfBatch -
                        kOrdinarySecondsOfByte * static_cast<double>(bytes);
  if (excess <= 0) return;
  // One long check alone causes no refusal, because the whole process may have been paused. The
  // limiter charges at most one burst for it, and adds no tokens for the rest of its time.
  const double refilled = kRate.per_second * std::max(excess - kRate.burst, 0.0);
  buckets_.Take(user, kRate, refilled, now - took);
  buckets_.Take(user, kRate, std::min(excess, kRate.burst), now);
}

}  // namespace conclave::broker
