#ifndef CONCLAVE_BROKER_SERVER_LISTENERS_KAFKA_LISTENER_POOL_H_
#define CONCLAVE_BROKER_SERVER_LISTENERS_KAFKA_LISTENER_POOL_H_

#include <cstddef>
#include <deque>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/kafka/connection/kafka_server.h"
#include "broker/kafka/exchange/environment.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/endpoint.h"
#include "common/network/tcp/frame_server.h"
#include "common/network/transport/transport.h"

namespace conclave::broker {

// Serves all Kafka listeners of a broker on one or more executors. New connections go to the
// executors in round-robin order, and stay there. The limits hold for all executors together.
//
// Call Listen() from one thread. Destroy this object after all executors have stopped.
class KafkaListenerPool {
 public:
  // `environments` has one element for each executor, and must not be empty.
  KafkaListenerPool(const std::vector<kafka::Environment>& environments, const KafkaLimits& limits);

  // Starts to listen, and returns the address with the port that was chosen. The error names the
  // address that cannot be used.
  absl::StatusOr<Endpoint> Listen(const std::string& listener, const Endpoint& address,
                                  const ServerOptions& options);

  // Passes new settings to all executors. Thread-safe.
  void SetConfig(const KafkaLimits& limits, int32_t default_partitions);

  // Adds the metrics of one executor to those in `samples`. Call it on that executor.
  void AddMetrics(size_t thread, MetricSamples& samples) const;

 private:
  const std::vector<Executor*> executors_;
  // Declared before `servers_`, because their connections use it.
  FrameServer frames_;
  std::deque<kafka::KafkaServer> servers_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LISTENERS_KAFKA_LISTENER_POOL_H_
