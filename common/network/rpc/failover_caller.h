#ifndef CONCLAVE_COMMON_NETWORK_RPC_FAILOVER_CALLER_H_
#define CONCLAVE_COMMON_NETWORK_RPC_FAILOVER_CALLER_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/buffer/message_buffer.h"
#include "common/base/error/error.h"
#include "common/network/rpc/any_method.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/network/transport/transport.h"

namespace conclave {

// Whether a request may be executed twice without harm.
enum class Repeatable { kNo, kYes };

// Returns true if the error concerns the node or the connection and is temporary, so that a retry
// at another node may succeed. Returns false for errors about the request itself, even if a later
// retry might succeed, for example because somebody has created the missing topic.
bool IsRetriableElsewhere(const absl::Status& status);

// Sends unary calls to one of several endpoints and retries at the others until a deadline. It
// retries only errors for which IsRetriableElsewhere() returns true, and only if the request is
// Repeatable or the failed attempt certainly had no effect. The pause between attempts grows. All
// work runs on the executor; the transport and the executor must outlive the calls.
class FailoverCaller {
 public:
  struct Options {
    // The maximum time that one attempt may take, within the deadline of the call.
    Duration attempt_timeout = Duration::Seconds(10);
    // The cluster id of this node, 16 bytes; empty for a client. Requests that have a cluster_id
    // field carry it, so that a node of another cluster that now uses the same address refuses
    // them.
    std::string cluster_id = {};
    // Returns which metadata this broker has seen (Caller.broker_history), so that a controller
    // with diverged metadata can refuse the call. Only brokers set it. Called on the executor.
    std::function<std::string()> broker_history = {};
    // Selects the connection to each endpoint. Different numbers use separate connections.
    int connection = 0;
  };

  FailoverCaller(Transport& transport, Executor& executor, std::vector<std::string> endpoints,
                 Options options)
      : FailoverCaller(transport, executor, std::make_shared<EndpointChooser>(std::move(endpoints)),
                       std::move(options)) {}
  // Shares the chooser with other callers, which may use other executors.
  FailoverCaller(Transport& transport, Executor& executor, std::shared_ptr<EndpointChooser> chooser,
                 Options options)
      : shared_(std::make_shared<Shared>(
            Shared{transport, executor, std::move(options), std::move(chooser)})) {}

  template <class Response>
  using Done = absl::AnyInvocable<void(absl::StatusOr<Response>)>;

  // Sends a request, and retries it at other endpoints after transient errors. Thread-safe. `done`
  // is called once, unless the executor stops first. If this node forwards a request, `caller`
  // describes the client (SerializeCaller); it is empty for the node's own requests.
  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, Request request, Repeatable repeatable,
            MonotonicTime deadline, Done<Response> done, std::string caller = {}) {
    if constexpr (requires { request.set_cluster_id(std::string()); }) {
      if (request.cluster_id().empty()) request.set_cluster_id(shared_->options.cluster_id);
    }
    Start(method.name, SerializeToBuffer(request), repeatable, deadline, std::move(caller),
          ParsingCallback<Response>(method.name, std::move(done)));
  }

  // Sends a type-erased request, with the retries of Call(). The request must have a cluster_id
  // field.
  void CallAny(const AnyMethod& method, AnyMessage request, Repeatable repeatable,
               MonotonicTime deadline, AnyResponder::Done done, std::string caller);

 private:
  struct Shared {
    Transport& transport;
    Executor& executor;
    const Options options;
    const std::shared_ptr<EndpointChooser> chooser;
  };
  class Pending;

  // The part of Call() that does not depend on the types of the messages, and is compiled once.
  void Start(const char* method, Buffer request, Repeatable repeatable, MonotonicTime deadline,
             std::string caller, Done<Buffer> done);

  const std::shared_ptr<Shared> shared_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_FAILOVER_CALLER_H_
