#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_KAFKA_LISTENER_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_KAFKA_LISTENER_H_

#include <memory>
#include <string>

#include "broker/kafka/connection/kafka_server.h"
#include "broker/server/broker_node.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave::control_sim {

// The Kafka listener of a simulated broker. A connection is a stream of the method kMethod, whose
// messages are frames. Destroy it after the executors have stopped, and before the broker.
class SimKafkaListener {
 public:
  static constexpr char kMethod[] = "/kafka";

  // `host` is the name of the broker's machine. All references must outlive this object.
  SimKafkaListener(const std::string& host, BrokerId self, MethodTable methods,
                   const broker::BrokerNode& broker, security::NodeGate& gate, Transport& transport,
                   Executor& executor);

  static std::string EndpointOn(const std::string& host) { return host + ":9092"; }
  v1::BrokerListener Registration() const;

 private:
  const MethodTable methods_;
  kafka::KafkaServer connections_;
  std::unique_ptr<Server> server_;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_SIM_KAFKA_LISTENER_H_
