#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_INPUT_LIMITS_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_INPUT_LIMITS_H_

#include "absl/status/status.h"

namespace conclave {

// Returns an error unless the limits for HTTP/2 headers and resets work with the gRPC library that
// is loaded. A server must not listen then. grpc_input_limits.cc explains the limits.
absl::Status CheckGrpcInputLimits();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_INPUT_LIMITS_H_
