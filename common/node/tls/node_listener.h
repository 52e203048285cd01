#ifndef CONCLAVE_COMMON_NODE_TLS_NODE_LISTENER_H_
#define CONCLAVE_COMMON_NODE_TLS_NODE_LISTENER_H_

#include <optional>
#include <string>
#include <vector>

#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/endpoint.h"

namespace conclave {

// The name of the listener that the setting `http.listener` configures.
inline constexpr char kHttpListener[] = "http";

// A listener of any protocol, as far as TLS is concerned.
struct NodeListener {
  std::string name;
  Endpoint address;
  // The host that the node advertises to clients; nullopt for HTTP.
  std::optional<std::string> advertised_host = std::nullopt;
};

std::vector<NodeListener> ListenersOf(const BrokerConfig& config);
std::vector<NodeListener> ListenersOf(const ControllerConfig& config);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_TLS_NODE_LISTENER_H_
