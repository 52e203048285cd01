#ifndef CONCLAVE_BROKER_LINK_TCP_SOURCE_ROUTE_H_
#define CONCLAVE_BROKER_LINK_TCP_SOURCE_ROUTE_H_

#include <sys/socket.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "conclave/v1/link_types.pb.h"

struct ssl_ctx_st;

namespace conclave::link {

// Holds everything that a stream needs to connect to a broker of a source without blocking.
struct SourceRoute {
  struct Address {
    sockaddr_storage bytes;
    socklen_t size;
  };

  // The addresses of the host, the preferred one first.
  std::vector<Address> addresses;
  // The TLS context; nullptr if the login does not use TLS.
  std::shared_ptr<ssl_ctx_st> tls;
  // The name for TLS's server name indication; empty if the host is an IP address.
  std::string server_name;
};

// Resolves the host, and loads the certificates. This may block for seconds.
absl::StatusOr<SourceRoute> FindRoute(const std::string& endpoint, const v1::LinkLogin& login);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_TCP_SOURCE_ROUTE_H_
