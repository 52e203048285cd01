#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_NODE_CALLER_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_NODE_CALLER_H_

#include <future>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/rpc/client.h"
#include "common/network/transport/client_security.h"

namespace conclave::tools {

// Sends RPCs directly to a given address, without retries or redirection to other nodes.
// Thread-safe.
class NodeCaller {
 public:
  // `timeout` is the time limit of each call.
  NodeCaller(const ClientSecurity& security, Duration timeout);
  ~NodeCaller();

  // Starts a call. `node` is the NodeLabel() of the expected receiver; any other node refuses the
  // call. If `node` is empty, it is not checked.
  template <class Request, class Response>
  std::future<absl::StatusOr<Response>> Start(const std::string& address,
                                              const Method<Request, Response>& method,
                                              const Request& request,
                                              const std::string& node = "") {
    std::promise<absl::StatusOr<Response>> answer;
    auto future = answer.get_future();
    executor_.Post([this, address, method, request, node, answer = std::move(answer)]() mutable {
      CallMethod(*transport_, address, method, request,
                 {.deadline = clock_.Now() + timeout_, .node = node}, executor_,
                 [answer = std::move(answer)](absl::StatusOr<Response> response) mutable {
                   answer.set_value(std::move(response));
                 });
    });
    return future;
  }

 private:
  const Duration timeout_;
  SystemClock clock_;
  ThreadExecutor executor_;
  std::unique_ptr<Transport> transport_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_NODE_CALLER_H_
