#ifndef CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_SERVER_H_
#define CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "broker/kafka/connection/kafka_connection.h"
#include "broker/kafka/connection/kafka_statistics.h"
#include "broker/kafka/connection/request_memory_limiter.h"
#include "broker/kafka/exchange/api_table.h"
#include "broker/kafka/exchange/environment.h"
#include "common/base/budget/connection_slots.h"
#include "common/base/budget/memory_share.h"
#include "common/base/metrics/metric_samples.h"
#include "common/data/config/broker_config.h"
#include "common/network/transport/transport.h"

namespace conclave::kafka {

// Owns those connections of all Kafka listeners that run on one executor. It enforces the limits of
// the broker together with the servers of the other executors. It knows no sockets, so simulations
// can run it.
//
// Use it on the executor of the environment, and destroy it after all executors have stopped.
class KafkaServer {
 public:
  // The limits that all `count` servers of a broker share. Give each server a copy of the same
  // object.
  struct SharedLimits {
    SharedLimits(const KafkaLimits& limits, size_t count)
        : settings(limits), servers(count), held(limits.buffer_bytes / 2, count) {}

    KafkaLimits settings;
    const size_t servers;
    // The memory budget for requests that connections keep queued; see
    // KafkaConnection::held_bytes().
    MemoryShare held;
    const std::shared_ptr<ConnectionSlots> connections =
        std::make_shared<ConnectionSlots>(settings.max_connections);
  };

  KafkaServer(Environment environment, ApiTable apis, const SharedLimits& limits);
  // Creates the only server of a broker.
  KafkaServer(Environment environment, ApiTable apis, KafkaLimits limits);

  // Serves a new connection. The messages of `stream` are frames without their lengths.
  void Accept(const std::string& listener, std::unique_ptr<ServerStream> stream);

  // Changes the settings of this server. Open connections keep their deadline for
  // re-authentication.
  void SetConfig(const KafkaLimits& limits, int32_t default_partitions);

  void AddMetrics(MetricSamples& samples) const;

  // Returns the error for a frame whose length exceeds the limit. Such bytes usually belong to
  // another protocol, which the error names. `bytes` begin with the length.
  static absl::Status ExplainLength(uint32_t length, std::string_view bytes);

 private:
  void SetOwnLimits(const KafkaLimits& limits);
  void Close(uint64_t id, std::optional<CloseReason> reason, const absl::Status& why);
  void OnHeld(const KafkaConnection& connection, size_t before);
  void CloseIdleConnectionsLater();
  // Logs a warning, unless there were too many recently.
  void Warn(const std::string& text);

  Environment environment_;
  const ApiTable apis_;
  SharedLimits limits_;
  RequestMemoryLimiter memory_;
  KafkaStatistics statistics_;
  const KafkaConnection::Shared shared_;
  uint64_t last_id_ = 0;
  std::map<uint64_t, std::unique_ptr<KafkaConnection>> connections_;
  // The number of connections by listener name. An entry stays when its count drops to 0.
  std::map<std::string, size_t> counts_;
  // The timer that closes idle connections. It is set while the server has connections.
  std::optional<TimerId> idle_timer_;
  // The state of the rate limiter for warnings. Each warning sets it to max(this time, now) plus N
  // seconds, where N is the number of KafkaServers in the broker.
  MonotonicTime warnings_paid_at_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_SERVER_H_
