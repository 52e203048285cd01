#ifndef CONCLAVE_COMMON_NETWORK_RPC_MESSAGE_WEIGHT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_MESSAGE_WEIGHT_H_

#include <cstddef>
#include <optional>

#include "common/base/buffer/buffer.h"

namespace google::protobuf {
class Descriptor;
}

namespace conclave {

// The estimated memory, in bytes, to process a request; see common/base/budget/request_weight.h.
struct MessageWeight {
  size_t total = 0;
  bool has_records = false;
};

// Returns the estimated memory cost of a serialized request without parsing it; nullopt if it is
// malformed. Stops counting above kMaxRequestWeight. Thread-safe.
std::optional<MessageWeight> WeighMessage(const Buffer& bytes,
                                          const google::protobuf::Descriptor& type);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_MESSAGE_WEIGHT_H_
