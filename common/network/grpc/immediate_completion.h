#ifndef CONCLAVE_COMMON_NETWORK_GRPC_IMMEDIATE_COMPLETION_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_IMMEDIATE_COMPLETION_H_

#include <optional>

#include "absl/functional/function_ref.h"

namespace grpc {
class CompletionQueue;
}  // namespace grpc

namespace conclave::grpc_transport {

// Calls `start`, which must start one operation with `tag` on `queue`. If gRPC ends the operation
// on the calling thread, this returns its result, and the queue gets no event for it. That saves
// the wake-up of a poller thread. Otherwise this returns nullopt, and the event arrives as usual.
//
// The tags of all operations on the queue must be Completions. This function calls none of them.
std::optional<bool> StartAndTakeCompletion(grpc::CompletionQueue& queue, void* tag,
                                           absl::FunctionRef<void()> start);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_IMMEDIATE_COMPLETION_H_
