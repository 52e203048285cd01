#include "broker/kafka/group/find_coordinator.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/group/call_each.h"
#include "broker/kafka/group/group_errors.h"
#include "broker/kafka/group/group_strings.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/config/endpoint.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::kafka {
namespace {

using Coordinator = FindCoordinatorResponse::Coordinator;

constexpr int8_t kGroupKeyType = 0;
constexpr int8_t kTransactionKeyType = 1;

Coordinator NoCoordinator(const std::string& key, ErrorCode code, std::string message) {
  return {.key = key,
          .node_id = -1,
          .port = -1,
          .error_code = code,
          .error_message = std::move(message)};
}

Coordinator CoordinatorOf(const std::string& key,
                          const absl::StatusOr<v1::FindCoordinatorResponse>& found) {
  // The feature level is too low. Producers show the text of this error, and do not retry.
  if (ErrorCodeOf(found.status()) == v1::UNSUPPORTED_VERSION) {
    return NoCoordinator(key, ErrorCode::kClusterAuthorizationFailed,
                         std::string(found.status().message()));
  }
  if (!found.ok()) {
    return NoCoordinator(key,
                         IsRetriable(found.status()) ? ErrorCode::kCoordinatorNotAvailable
                                                     : GroupErrorOf(found.status()),
                         std::string(found.status().message()));
  }
  const Endpoint address = ParseEndpoint(found->endpoint()).value_or(Endpoint());
  return {.key = key, .node_id = found->broker_id(), .host = address.host, .port = address.port};
}

}  // namespace

Future<FindCoordinatorResponse> HandleFindCoordinator(FindCoordinatorRequest request,
                                                      KafkaExchange& exchange) {
  std::vector<std::string> keys = std::move(request.coordinator_keys);
  if (exchange.version() < 4) keys.push_back(request.key);
  FindCoordinatorResponse response;
  if (absl::Status size = CheckItemCount(keys.size()); !size.ok()) {
    exchange.CloseConnection(std::move(size));
    co_return response;
  }
  std::vector<absl::StatusOr<v1::FindCoordinatorResponse>> results(
      keys.size(),
      MakeError(v1::INVALID_REQUEST,
                "Conclave has coordinators only for consumer groups and transactions"));
  if (request.key_type == kGroupKeyType) {
    std::vector<v1::FindCoordinatorRequest> finds;
    for (const std::string& key : keys) finds.emplace_back().set_group(NativeString(key));
    auto calls = CallEach(exchange, group_methods::kFindCoordinator, std::move(finds));
    results = co_await calls;
  } else if (request.key_type == kTransactionKeyType) {
    std::vector<v1::FindTransactionCoordinatorRequest> finds;
    for (const std::string& key : keys)
      finds.emplace_back().set_transactional_id(NativeString(key));
    auto calls =
        CallEach(exchange, transaction_methods::kFindTransactionCoordinator, std::move(finds));
    results = co_await calls;
  }
  for (size_t i = 0; i < keys.size(); ++i)
    response.coordinators.push_back(CoordinatorOf(keys[i], results[i]));
  // librdkafka retries this error in silence until its timeout.
  const auto invalid = std::ranges::find_if(results, [](const auto& result) {
    return ErrorCodeOf(result.status()) == v1::INVALID_REQUEST ||
           ErrorCodeOf(result.status()) == v1::INVALID_GROUP_ID;
  });
  if (invalid != results.end()) {
    exchange.environment().warn("the client at " + exchange.context().peer +
                                " gets no coordinator: " + Printable(Describe(invalid->status())));
  }
  for (const Coordinator& coordinator : response.coordinators)
    exchange.Report(coordinator.error_code);
  if (exchange.version() >= 4) co_return response;
  const Coordinator& only = response.coordinators.front();
  response.error_code = only.error_code;
  response.error_message = only.error_message;
  response.node_id = only.node_id;
  response.host = only.host;
  response.port = only.port;
  co_return response;
}

}  // namespace conclave::kafka
