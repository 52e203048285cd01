#include "tools/cluster/free_port.h"

#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/sockets/listening_sockets.h"

namespace conclave::tools {

PortChooser::PortChooser(std::string host, std::set<uint16_t> reserved)
    : host_(std::move(host)), unavailable_(std::move(reserved)) {}

absl::StatusOr<uint16_t> PortChooser::Take(uint16_t port) {
  if (Listen({host_, port}).ok() && unavailable_.insert(port).second) return port;
  return MakeError(v1::INVALID_REQUEST, "port ", port, " of ", host_,
                   " is not free; choose another one");
}

absl::StatusOr<uint16_t> PortChooser::Choose(uint16_t preferred) {
  // Tries `preferred` and then every 20th port after it. Ports from 32768 on, which the system
  // chooses, are the last resort. The system also gives them to connections, so a node that
  // restarts may find its port taken.
  constexpr uint16_t kStep = 20;
  constexpr uint16_t kFirstEphemeral = 32768;
  for (uint16_t port = preferred; port < kFirstEphemeral; port += kStep) {
    if (unavailable_.contains(port) || !Listen({host_, port}).ok()) continue;
    unavailable_.insert(port);
    return port;
  }
  for (;;) {
    ASSIGN_OR_RETURN(const auto listening, Listen({host_, 0}));
    if (unavailable_.insert(listening.port).second) return listening.port;
  }
}

}  // namespace conclave::tools
