#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONNECTION_LIMITS_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONNECTION_LIMITS_H_

namespace conclave {

// Returns true if the hooks that limit gRPC connections are active. The hooks replace functions of
// the gRPC library through the dynamic linker; see grpc_connection_limits.cc.
bool AreGrpcConnectionsLimited();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONNECTION_LIMITS_H_
