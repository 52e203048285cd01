#include "common/node/tls/node_listener.h"

#include "common/data/config/listener.h"

namespace conclave {
namespace {

template <class Config>
std::vector<NodeListener> ListenersOfEveryNode(const Config& config) {
  return {{kDefaultListener, config.listener,
           config.advertised_listener.value_or(config.listener).host},
          {kHttpListener, config.http_listener}};
}

}  // namespace

std::vector<NodeListener> ListenersOf(const BrokerConfig& config) {
  std::vector<NodeListener> listeners = ListenersOfEveryNode(config);
  for (const ListenerConfig& each : config.further_listeners) {
    listeners.push_back({each.name, each.address, each.advertised.value_or(each.address).host});
  }
  return listeners;
}

std::vector<NodeListener> ListenersOf(const ControllerConfig& config) {
  return ListenersOfEveryNode(config);
}

}  // namespace conclave
