#ifndef CONCLAVE_COMMON_NETWORK_RPC_GUARDED_MESSAGE_H_
#define CONCLAVE_COMMON_NETWORK_RPC_GUARDED_MESSAGE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "common/base/buffer/payload.h"
#include "common/network/rpc/call_guard.h"

namespace conclave {

// Returns the Protobuf message of a request or a response.
inline const google::protobuf::Message& ProtoOf(const google::protobuf::Message& message) {
  return message;
}
template <class Message>
const google::protobuf::Message& ProtoOf(const WithPayloads<Message>& carrying) {
  return carrying.message;
}

// Returns the record batches that are stored outside of the Protobuf message.
inline std::span<const Buffer> PayloadsOf(const google::protobuf::Message&) { return {}; }
template <class Message>
std::span<const Buffer> PayloadsOf(const WithPayloads<Message>& carrying) {
  return carrying.payloads;
}

// Returns the size of a message with its record batches.
template <class Message>
size_t QuotaBytesOf(const Message& message) {
  size_t bytes = ProtoOf(message).ByteSizeLong();
  for (const Buffer& payload : PayloadsOf(message)) bytes += payload.size();
  return bytes;
}

// Counts a message against the client's quota, if there is one.
template <class Message>
void ChargeFor(const Message& message, CallGuard& guard) {
  if (guard.Quota()) guard.Charge(QuotaBytesOf(message));
}

// Lowers the size that a fetch asks for, so that one response does not use up the quota of many
// seconds. Other requests stay unchanged.
template <class Request>
void FitToQuota(Request& request, CallGuard& guard) {
  constexpr int64_t kResponsesPerSecond = 4;
  // If the size derived from the quota exceeds this value, the request stays unchanged. Setting
  // such a size could raise max_bytes above its default.
  constexpr int64_t kLargestLimit = 4 << 20;
  if constexpr (requires { request.mutable_fetch(); }) {
    FitToQuota(*request.mutable_fetch(), guard);
  } else if constexpr (requires { request.set_max_bytes(0); }) {
    const std::optional<int64_t> quota = guard.Quota();
    if (!quota || *quota / kResponsesPerSecond > kLargestLimit) return;
    const auto limit = static_cast<int32_t>(*quota / kResponsesPerSecond + 1);
    if (request.max_bytes() <= 0 || request.max_bytes() > limit) request.set_max_bytes(limit);
    request.set_min_bytes(std::min(request.min_bytes(), limit));
  }
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_GUARDED_MESSAGE_H_
