#ifndef CONCLAVE_BROKER_KAFKA_GROUP_CALL_EACH_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_CALL_EACH_H_

#include <cstddef>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/network/rpc/method.h"

namespace conclave::kafka {

// Calls `method` for each request, and returns the results in the same order. Only a limited number
// of calls run at a time, so that one Kafka request cannot fill the queue of a coordinator.
template <class Request, class Response>
Future<std::vector<absl::StatusOr<Response>>> CallEach(KafkaExchange& exchange,
                                                       Method<Request, Response> method,
                                                       std::vector<Request> requests) {
  constexpr size_t kMaxCalls = 64;
  std::vector<Future<absl::StatusOr<Response>>> calls;
  std::vector<absl::StatusOr<Response>> results;
  while (results.size() < requests.size()) {
    while (calls.size() < requests.size() && calls.size() < results.size() + kMaxCalls) {
      calls.push_back(exchange.Call(method, std::move(requests[calls.size()])));
    }
    auto& oldest = calls[results.size()];
    auto result = co_await oldest;
    results.push_back(std::move(result));
  }
  co_return results;
}

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_CALL_EACH_H_
