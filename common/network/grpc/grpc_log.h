#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_LOG_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_LOG_H_

namespace conclave {

// gRPC writes a line to stderr for each failed handshake, so any client could flood the log. These
// functions change that for the whole process, so only main() may call them. They do nothing if the
// environment has GRPC_VERBOSITY.

// Passes gRPC's errors to the log, at most one a second, and counts failed handshakes.
void LogGrpcErrors();
// Drops gRPC's messages, except those before a crash. A failed call has the reason in its status.
void SilenceGrpcLog();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_LOG_H_
