#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_SOCKET_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_SOCKET_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/frame.h"
#include "common/network/transport/transport.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// A simulated client's connection to one Kafka listener. It connects when it is needed, allows
// several requests at once, and checks that the responses arrive in their order. Like Kafka's
// clients, it closes the connection when a request times out.
class KafkaSocket : private StreamHandler {
 public:
  KafkaSocket(Cluster& cluster, ClientHost& host, std::string endpoint)
      : cluster_(cluster), host_(host), endpoint_(std::move(endpoint)) {}

  // The result is nullopt if the connection has ended before the response.
  template <class Request>
  Future<std::optional<typename Request::Response>> Call(int16_t version, Request request,
                                                         Duration timeout) {
    const kafka::RequestHeader header = {0, version, ++last_id_, host_.name()};
    auto sent = Send(kafka::WriteRequest(header, request), timeout);
    const std::optional<Buffer> frame = co_await sent;
    if (!frame) co_return std::nullopt;
    typename Request::Response response;
    int32_t id = 0;
    if (kafka::ReadResponse(*frame, version, id, response).ok() && id == header.correlation_id) {
      co_return response;
    }
    cluster_.Break(host_.name() + " got a Kafka response that does not belong to its request");
    co_return std::nullopt;
  }

 private:
  struct Waiting {
    Future<std::optional<Buffer>>::Promise response;
    TimerId timeout;
  };

  Future<std::optional<Buffer>> Send(Buffer frame, Duration timeout);
  void OnMessage(Buffer frame) override;
  void OnClosed(absl::Status) override;

  Cluster& cluster_;
  ClientHost& host_;
  const std::string endpoint_;
  std::unique_ptr<ClientStream> stream_;
  std::deque<Waiting> waiting_;
  int32_t last_id_ = 0;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_SOCKET_H_
