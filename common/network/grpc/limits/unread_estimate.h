#ifndef CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_UNREAD_ESTIMATE_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_UNREAD_ESTIMATE_H_

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/types/time.h"

namespace conclave {

// Estimates how many bytes of a connection gRPC has received, but has not delivered as messages.
// The socket also counts frames, headers and dropped messages, so the estimate subtracts an
// allowance for this overhead. A client that stays within this allowance is not noticed. Not
// thread-safe.
class UnreadEstimate {
 public:
  static constexpr uint64_t kForgivenBytesPerMs = 256;

  // `received` and `delivered` are the bytes since the start of the connection. `elapsed` is the
  // time since the last call. Returns the new estimate, in bytes.
  uint64_t Update(uint64_t received, uint64_t delivered, Duration elapsed) {
    unread_ += received - std::exchange(received_, received);
    const uint64_t taken = delivered - std::exchange(delivered_, delivered);
    unread_ -= std::min(unread_, taken + taken / 64 + kForgivenBytesPerMs * elapsed.milliseconds());
    return unread_;
  }

 private:
  uint64_t received_ = 0;
  uint64_t delivered_ = 0;
  uint64_t unread_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_UNREAD_ESTIMATE_H_
