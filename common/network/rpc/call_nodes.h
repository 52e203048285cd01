#ifndef CONCLAVE_COMMON_NETWORK_RPC_CALL_NODES_H_
#define CONCLAVE_COMMON_NETWORK_RPC_CALL_NODES_H_

#include <map>
#include <string>
#include <type_traits>
#include <utility>

#include "common/base/executor/future_group.h"
#include "common/base/types/ids.h"
#include "common/network/rpc/client.h"

namespace conclave {

// Calls several nodes at the same time, and returns their answers under the keys of `endpoints`.
// `request_for` returns the request for a key. If the key is a BrokerId, only that broker may
// answer. Use this on `executor`. Without endpoints, the result is ready at once.
template <class Key, class Request, class Response>
Future<std::map<Key, absl::StatusOr<Response>>> CallNodes(
    Transport& transport, const std::map<Key, std::string>& endpoints,
    const Method<Request, Response>& method, const auto& request_for, MonotonicTime deadline,
    Executor& executor) {
  FutureGroup<absl::StatusOr<Response>> calls;
  for (const auto& [key, endpoint] : endpoints) {
    CallOptions options{.deadline = deadline};
    if constexpr (std::is_same_v<Key, BrokerId>) options.node = NodeLabel(key);
    CallMethod(transport, endpoint, method, request_for(key), options, executor, calls.Add());
  }
  using Answers = std::map<Key, absl::StatusOr<Response>>;
  const typename Future<Answers>::Promise result;
  calls.All().Then([result, endpoints](auto responses) {
    Answers answers;
    for (auto response = responses.begin(); const auto& [key, endpoint] : endpoints)
      answers.emplace(key, std::move(*response++));
    result.Set(std::move(answers));
  });
  return result.future();
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_CALL_NODES_H_
