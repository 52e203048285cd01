#ifndef CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_LIMITED_CONNECTION_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_LIMITED_CONNECTION_H_

#include <memory>
#include <string>
#include <utility>

#include "common/base/budget/grpc_limits.h"
#include "common/network/sockets/socket_reference.h"

namespace conclave {

// Counts an accepted connection for the GrpcLimits until it is destroyed. The limit for memory may
// close the connection at any time.
class LimitedConnection {
 public:
  // Registers a new connection. `peer` is gRPC's name of the client, such as "ipv4:10.0.0.1:4711".
  // Closes the connection and returns nullptr if there are too many connections. `limits` must
  // outlive the result. Thread-safe.
  static std::unique_ptr<LimitedConnection> Admit(GrpcLimits& limits, const std::string& peer,
                                                  SocketReference socket);
  ~LimitedConnection();
  LimitedConnection(const LimitedConnection&) = delete;
  LimitedConnection& operator=(const LimitedConnection&) = delete;

  const std::string& peer() const { return peer_; }

 private:
  LimitedConnection(GrpcLimits& limits, std::string peer)
      : limits_(limits), peer_(std::move(peer)) {}

  GrpcLimits& limits_;
  const std::string peer_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_LIMITS_LIMITED_CONNECTION_H_
