#include "tests/simulation/controllers/sim_kafka_listener.h"

#include <functional>
#include <utility>

#include "broker/kafka/served_apis.h"
#include "common/config/listener.h"

namespace conclave::control_sim {

SimKafkaListener::SimKafkaListener(const std::string& host, BrokerId self, MethodTable methods,
                                   const broker::BrokerNode& broker, Transport& transport,
                                   Executor& executor)
    : methods_(std::move(methods)),
      connections_({methods_, broker.addresses(), executor, self}, kafka::ServedApis(),
                   KafkaLimits()),
      server_(*transport.Listen(
          EndpointOn(host),
          {{kMethod, &executor,
            std::bind_front(&kafka::KafkaServer::Accept, &connections_, kKafkaListener)}})) {}

v1::BrokerListener SimKafkaListener::Registration() const {
  v1::BrokerListener listener;
  listener.set_name(kKafkaListener);
  listener.set_protocol(v1::LISTENER_PROTOCOL_KAFKA);
  listener.set_endpoint(server_->endpoint());
  return listener;
}

}  // namespace conclave::control_sim
