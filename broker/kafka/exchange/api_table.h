#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_API_TABLE_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_API_TABLE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "absl/status/status.h"
#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/api_key.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/reader.h"

namespace conclave::kafka {

// The handlers of the APIs that a broker serves. A handler serves all versions that the codec has.
class ApiTable {
 public:
  // Whether a request may start before the earlier requests of its connection have ended.
  enum class Order {
    // The request starts after all earlier requests have ended, and later ones wait for it. Kafka
    // treats all requests in this way.
    kAlone,
    // The request may start while earlier pipelined requests are in progress. Its handler must call
    // its operation before it first suspends, or use KafkaExchange::RunAlone(), so that the
    // operations keep their order.
    kPipelined,
  };

  struct Entry {
    // Reads the request after its header, and starts the handler. The result is the frame of the
    // response. If the request is malformed or needs too much memory, it calls
    // KafkaExchange::CloseConnection().
    std::function<Future<Buffer>(Reader& in, int32_t correlation_id, KafkaExchange&)> start;
    Order order = Order::kAlone;
  };

  template <class Request>
  using Handler = Future<typename Request::Response> (*)(Request, KafkaExchange&);

  template <class Request>
  void Add(Handler<Request> handler, Order order = Order::kAlone) {
    entries_[Request::kKey] = {std::bind_front(&ApiTable::Run<Request>, handler), order};
  }

  // Returns nullptr if the API is not served.
  const Entry* Find(ApiKey key) const {
    const auto found = entries_.find(key);
    return found == entries_.end() ? nullptr : &found->second;
  }

 private:
  template <class Request>
  static Future<Buffer> Run(Handler<Request> handler, Reader& in, int32_t correlation_id,
                            KafkaExchange& exchange) {
    Request request;
    if (absl::Status read = ReadMessage(in, exchange.version(), request); !read.ok()) {
      exchange.CloseConnection(std::move(read));
      co_return Buffer();
    }
    if (!exchange.ReserveMemory(in.weight())) co_return Buffer();
    auto running = handler(std::move(request), exchange);
    const auto response = co_await running;
    co_return WriteResponse(exchange.version(), correlation_id, response);
  }

  std::map<ApiKey, Entry> entries_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_API_TABLE_H_
