#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/network/grpc/grpc_poller.h"
#include "common/network/transport/transport.h"

namespace conclave::grpc_transport {

// Starts a gRPC server with the given methods, health checking and reflection. Reflection lists the
// services of the methods; their descriptors must be linked into the program. The server uses
// `poller`, or creates its own if another server already uses `poller`.
absl::StatusOr<std::unique_ptr<Server>> StartGrpcServer(const std::string& endpoint,
                                                        std::vector<ServerMethod> methods,
                                                        const ServerOptions& options,
                                                        std::shared_ptr<Poller> poller);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_SERVER_H_
