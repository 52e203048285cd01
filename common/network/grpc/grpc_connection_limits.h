#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONNECTION_LIMITS_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONNECTION_LIMITS_H_

namespace conclave {

// Returns true if the loaded gRPC library has the functions that grpc_connection_limits.cc
// replaces, and if the dynamic linker prefers the replacements.
bool AreGrpcConnectionsLimited();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_CONNECTION_LIMITS_H_
