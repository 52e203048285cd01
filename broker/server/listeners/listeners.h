#ifndef CONCLAVE_BROKER_SERVER_LISTENERS_LISTENERS_H_
#define CONCLAVE_BROKER_SERVER_LISTENERS_LISTENERS_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/listener/advertised_addresses.h"
#include "broker/server/listeners/kafka_listener_pool.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/data/config/broker_config.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "common/node/tls/node_tls.h"
#include "common/security/access/node_gate.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave::broker {

// The servers of all listeners of a broker process.
//
// All references must outlive this object. Destroy it after all executors have stopped.
class Listeners {
 public:
  // The connections of Kafka clients run on `kafka_executors`.
  Listeners(const BrokerConfig& config, const MethodTable& methods,
            const AdvertisedAddresses& addresses, Transport& transport, const NodeTls& tls,
            security::NodeGate& gate, std::vector<Executor*> kafka_executors);

  // Starts to listen on all addresses. The error names the address that cannot be used.
  absl::Status Start();

  // Returns the server for the setting `listener`. Call this after Start().
  Server& default_server() { return *grpc_.front(); }
  // Returns the additional listeners, for the broker's registration. Call this after Start().
  const std::vector<v1::BrokerListener>& further() const { return further_; }

  // Sets the answer of gRPC's health service. Thread-safe after Start().
  void SetServing(bool serving);
  // Applies the settings that can change at run time. Thread-safe after Start().
  void SetConfig(const BrokerConfig& config);
  // Adds the metrics of one of `kafka_executors` to those in `samples`. Call it on that executor.
  void AddMetrics(size_t thread, MetricSamples& samples) const;

 private:
  ServerOptions GrpcOptions(const std::string& listener) const;
  // These methods start one listener, and return its address with the port that was chosen.
  absl::StatusOr<std::string> StartGrpc(const ListenerConfig& listener);
  absl::StatusOr<std::string> StartKafka(const ListenerConfig& listener);

  const BrokerConfig& config_;
  const MethodTable& methods_;
  const AdvertisedAddresses& addresses_;
  Transport& transport_;
  const NodeTls& tls_;
  security::NodeGate& gate_;
  const std::vector<Executor*> kafka_executors_;
  std::vector<std::unique_ptr<Server>> grpc_;
  // Serves the Kafka listeners; nullopt if the broker has no Kafka listener.
  std::optional<KafkaListenerPool> kafka_;
  std::vector<v1::BrokerListener> further_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LISTENERS_LISTENERS_H_
