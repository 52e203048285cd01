#ifndef CONCLAVE_COMMON_RPC_FAILOVER_CALLER_H_
#define CONCLAVE_COMMON_RPC_FAILOVER_CALLER_H_

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/error/error.h"
#include "common/rpc/client.h"
#include "common/rpc/endpoint_chooser.h"
#include "common/rpc/method.h"
#include "common/rpc/request_context.h"
#include "common/transport/not_sent.h"
#include "common/transport/transport.h"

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
    // Set by a broker that calls controllers. Returns its current Caller.broker_history, and is
    // called on the executor.
    std::function<std::string()> broker_history = {};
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

  // Sends a request, and retries it as described above. Thread-safe. `done` is called once, unless
  // the executor stops first. If this node forwards a request, `caller` describes the client
  // (SerializeCaller); it is empty for the node's own requests.
  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, Request request, Repeatable repeatable,
            MonotonicTime deadline, Done<Response> done, std::string caller = {}) {
    if constexpr (requires { request.set_cluster_id(std::string()); }) {
      if (request.cluster_id().empty()) request.set_cluster_id(shared_->options.cluster_id);
    }
    auto call = std::make_shared<Pending<Request, Response>>(Pending<Request, Response>{
        method, std::move(request), repeatable, deadline, std::move(done), std::move(caller)});
    shared_->executor.Post([shared = shared_, call = std::move(call)]() mutable {
      Attempt(std::move(shared), std::move(call));
    });
  }

 private:
  struct Shared {
    Transport& transport;
    Executor& executor;
    const Options options;
    const std::shared_ptr<EndpointChooser> chooser;
  };

  template <class Request, class Response>
  struct Pending {
    Method<Request, Response> method;
    Request request;
    Repeatable repeatable;
    MonotonicTime deadline;
    Done<Response> done;
    std::string caller;
    int attempts = 0;
    // The last error that a node has sent. Timeouts and broken connections do not change it.
    absl::Status answer = {};
    // True if an attempt has failed without showing whether the request was executed.
    bool in_doubt = false;
    Duration pause = Duration::Milliseconds(20);
  };

  template <class Request, class Response>
  static void Attempt(std::shared_ptr<Shared> shared,
                      std::shared_ptr<Pending<Request, Response>> call) {
    const MonotonicTime now = shared->executor.clock().Now();
    const auto& history = shared->options.broker_history;
    const CallOptions options{
        .deadline = std::min(call->deadline, now + shared->options.attempt_timeout),
        .caller = history ? WithBrokerHistory(call->caller, history()) : call->caller};
    ++call->attempts;
    const std::string endpoint = shared->chooser->current();
    CallMethod<Request, Response>(
        shared->transport, endpoint, call->method, call->request, options, shared->executor,
        [shared, call, endpoint](absl::StatusOr<Response> response) mutable {
          Answered(std::move(shared), std::move(call), endpoint, std::move(response));
        });
  }

  template <class Request, class Response>
  static void Answered(std::shared_ptr<Shared> shared,
                       std::shared_ptr<Pending<Request, Response>> call,
                       const std::string& endpoint, absl::StatusOr<Response> response) {
    if (response.ok()) return call->done(std::move(response));
    const absl::Status& status = response.status();
    const bool elsewhere = IsRetriableElsewhere(status);
    if (elsewhere) shared->chooser->Failed(endpoint, status);
    if (!IsNoResponse(status)) call->answer = status;
    const bool had_no_effect = HasNoEffect(ErrorCodeOf(status)) || WasNotSent(status);
    const bool may_repeat = call->repeatable == Repeatable::kYes || had_no_effect;
    const MonotonicTime retry_at = shared->executor.clock().Now() + call->pause;
    if (!elsewhere || !may_repeat || retry_at >= call->deadline) {
      // The last error shows only that this node did not execute the request. A node that was asked
      // earlier may have executed it.
      if (call->in_doubt && elsewhere && HasNoEffect(ErrorCodeOf(status))) {
        return call->done(InDoubt(status, call->attempts));
      }
      return call->done(
          FinalError(status, call->answer, call->attempts, shared->chooser->endpoints()));
    }
    if (!had_no_effect) call->in_doubt = true;
    call->pause = std::min(call->pause * 2, Duration::Milliseconds(500));
    shared->executor.PostAt(
        retry_at, [shared, call]() mutable { Attempt(std::move(shared), std::move(call)); });
  }

  // Returns true if an attempt got no answer: a timeout or a broken connection.
  static bool IsNoResponse(const absl::Status& status);
  // Returns the final error. If the last attempt got no answer, the error lists all endpoints and
  // the last answer of an earlier attempt.
  static absl::Status FinalError(const absl::Status& status, const absl::Status& answer,
                                 int attempts, const std::vector<std::string>& endpoints);

  static absl::Status InDoubt(const absl::Status& status, int attempts);

  const std::shared_ptr<Shared> shared_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_RPC_FAILOVER_CALLER_H_
