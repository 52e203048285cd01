#ifndef CONCLAVE_TOOLS_CLUSTER_LIVENESS_PROBE_H_
#define CONCLAVE_TOOLS_CLUSTER_LIVENESS_PROBE_H_

#include <string>
#include <string_view>

#include "common/base/types/time.h"
#include "common/data/config/endpoint.h"

namespace conclave::tools {

// Returns true if a server at this IPv4 address answers "GET /livez" with the status 200, without
// TLS. Each step of the request may take `timeout`.
bool AnswersLivez(const Endpoint& address, Duration timeout);

// Sends `request` on a new TCP connection to an IPv4 address or a host name. Returns the first
// `bytes` bytes of the answer, or "" after any failure. `timeout` limits each step.
std::string FirstBytesOfAnswer(const Endpoint& address, std::string_view request, size_t bytes,
                               Duration timeout);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_LIVENESS_PROBE_H_
