#ifndef CONCLAVE_COMMON_DATA_CONFIG_ENDPOINT_H_
#define CONCLAVE_COMMON_DATA_CONFIG_ENDPOINT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace conclave {

// The address (host and port) on which a node listens or to which it connects. ParseEndpoint()
// returns the canonical form, so that two spellings of the same address compare equal and have the
// same text. All code must use these functions to parse and compare addresses. They never look up a
// host name.
struct Endpoint {
  // A host name in lower case, an IPv4 address, or an IPv6 address without brackets.
  std::string host;
  // 0 lets the system choose a port when the socket is opened.
  uint16_t port = 0;

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

// Returns "host:port", or "[address]:port" for an IPv6 address.
std::string ToString(const Endpoint& endpoint);

// Parses "host:port" or "[address]:port". An IP address gets its standard form: "0:7400" becomes
// 0.0.0.0:7400, and "[::ffff:10.0.0.1]:7400" becomes 10.0.0.1:7400. The error INVALID_CONFIG names
// the mistake and shows the correct form.
absl::StatusOr<Endpoint> ParseEndpoint(std::string_view text);

// Parses one or more endpoints, separated by commas.
absl::StatusOr<std::vector<Endpoint>> ParseEndpointList(std::string_view text);

// Returns true if the host is 0.0.0.0 or ::, in any spelling, which means all addresses of a
// machine. A server can listen on such an endpoint, but other machines cannot connect to it.
bool IsWildcard(const Endpoint& endpoint);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_ENDPOINT_H_
