#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_LISTENING_SOCKETS_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_LISTENING_SOCKETS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/process/file_descriptor.h"
#include "common/data/config/endpoint.h"

namespace conclave {

struct ListeningSockets {
  std::vector<FileDescriptor> sockets;  // Non-blocking.
  uint16_t port = 0;
};

// Listens on all addresses of the endpoint's host, with the same port on each. Port 0 chooses a
// free port. The host [::] also accepts IPv4 connections. Returns INVALID_CONFIG on any error, for
// example if the port is in use on one of the addresses. gRPC's own code would share the port, or
// continue with only some of the addresses.
absl::StatusOr<ListeningSockets> Listen(const Endpoint& endpoint);

// Returns true if other machines could reach a listener on this endpoint. A host name is looked
// up; if that fails, the result is false, and Listen() reports the error.
bool IsBeyondLoopback(const Endpoint& endpoint);

// Returns the address (host:port) of the other end of a connection, or "unknown".
std::string PeerOf(int connection);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_LISTENING_SOCKETS_H_
