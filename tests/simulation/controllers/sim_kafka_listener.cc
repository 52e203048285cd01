#include "tests/simulation/controllers/sim_kafka_listener.h"

#include <functional>
#include <utility>

#include "broker/kafka/served_apis.h"
#include "common/data/config/listener.h"
#include "tests/simulation/controllers/sim_certificates.h"

namespace conclave::control_sim {

SimKafkaListener::SimKafkaListener(const std::string& host, BrokerId self, MethodTable methods,
                                   const broker::BrokerNode& broker, security::NodeGate& gate,
                                   Transport& transport, Executor& executor)
    : methods_(std::move(methods)),
      connections_(
          {.methods = methods_,
           .addresses = broker.addresses(),
           .executor = executor,
           .self = self,
           .authenticator =
               gate.mode() == SecurityConfig::Mode::kOpen ? nullptr : &gate.authenticator()},
          kafka::ServedApis(), KafkaLimits()),
      server_(*transport.Listen(EndpointOn(host),
                                WithCertificates({{kMethod, &executor,
                                                   std::bind_front(&kafka::KafkaServer::Accept,
                                                                   &connections_, kKafkaListener)}},
                                                 gate.shared().cluster_id))) {}

v1::BrokerListener SimKafkaListener::Registration() const {
  v1::BrokerListener listener;
  listener.set_name(kKafkaListener);
  listener.set_protocol(v1::LISTENER_PROTOCOL_KAFKA);
  listener.set_endpoint(server_->endpoint());
  return listener;
}

}  // namespace conclave::control_sim
