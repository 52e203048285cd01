#ifndef CONCLAVE_CLIENT_GROUP_COORDINATOR_CALLER_H_
#define CONCLAVE_CLIENT_GROUP_COORDINATOR_CALLER_H_

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/backoff.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/method.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/group.pb.h"

namespace conclave::client {

// Finds the coordinator of one consumer group or transactional id, and sends requests to it. Any
// broker can name the coordinator. If the coordinator has moved or is unreachable, the caller looks
// for it again. It also uses the address in a NOT_COORDINATOR error.
//
// Call all methods on the executor. Callbacks run on it, too. Destroy the object either on the
// executor, but not from one of its callbacks, or after the executor has stopped. The transport and
// the executor must outlive it.
class CoordinatorCaller {
 public:
  template <class Response>
  using Done = absl::AnyInvocable<void(absl::StatusOr<Response>)>;
  // Checks the contents of a response. If it returns an error, the request has failed; a retriable
  // error causes a retry.
  template <class Response>
  using Check = absl::AnyInvocable<absl::Status(const Response&)>;

  struct Options {
    // Addresses of one or more brokers, as host:port. The caller finds the other brokers itself.
    std::vector<std::string> bootstrap;
    // How long the caller waits for the answer of one broker.
    Duration attempt_timeout = Duration::Seconds(5);
    // If true, the caller looks for a transaction coordinator, and the constructor's `group` is a
    // transactional id.
    bool is_for_transactions = false;
  };

  CoordinatorCaller(Options options, std::string group, Transport& transport, Executor& executor,
                    const Random& random);
  ~CoordinatorCaller();

  const std::string& group() const { return group_; }
  // The number of failed attempts of Call() that the coordinator may have executed.
  uint64_t unclear_attempts() const { return unclear_attempts_; }

  // Passes the coordinator's address, as host:port, to `done`; immediately if it is known. A
  // non-retriable error goes to `done` at once. After retriable errors, `done` gets the last error
  // when no further attempt fits before the deadline. If a broker does not answer, this can be late
  // by about `attempt_timeout`.
  void Find(MonotonicTime deadline, Done<std::string> done);
  // Reports that a request to the coordinator at `endpoint` failed. Depending on the error the next
  // Find() looks for the coordinator again. The caller of this method must pause before a retry.
  void Failed(const std::string& endpoint, const absl::Status& status);

  // Sends a request to the coordinator, and retries until an answer, an error that is not
  // retriable, or the deadline. The request may be executed more than once. `check` may be null.
  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, Request request, MonotonicTime deadline,
            Check<Response> check, Done<Response> done) {
    Attempt(std::make_shared<Pending<Request, Response>>(Pending<Request, Response>{
        method, std::move(request), deadline, std::move(check), std::move(done)}));
  }

 private:
  template <class Request, class Response>
  struct Pending {
    Method<Request, Response> method;
    Request request;
    MonotonicTime deadline;
    Check<Response> check;
    Done<Response> done;
    Backoff pause{Duration::Milliseconds(20), Duration::Milliseconds(500)};
  };
  struct Waiting {
    MonotonicTime deadline;
    Done<std::string> done;
  };

  template <class Request, class Response>
  void Attempt(std::shared_ptr<Pending<Request, Response>> call) {
    Find(call->deadline, lifetime_.Guard([this, call](absl::StatusOr<std::string> endpoint) {
      if (!endpoint.ok()) return call->done(endpoint.status());
      const MonotonicTime until =
          std::min(call->deadline, executor_.clock().Now() + options_.attempt_timeout);
      CallMethod(transport_, *endpoint, call->method, call->request, {.deadline = until}, executor_,
                 lifetime_.Guard([this, call, to = *endpoint](absl::StatusOr<Response> response) {
                   Answered(call, to, std::move(response));
                 }));
    }));
  }

  template <class Request, class Response>
  void Answered(std::shared_ptr<Pending<Request, Response>> call, const std::string& endpoint,
                absl::StatusOr<Response> response) {
    absl::Status status = response.status();
    if (status.ok() && call->check) status = call->check(*response);
    if (status.ok()) return call->done(std::move(response));
    if (!HasNoEffect(ErrorCodeOf(status))) ++unclear_attempts_;
    Failed(endpoint, status);
    const MonotonicTime again = executor_.clock().Now() + call->pause.Next(random_);
    if (!IsRetriable(status) || again >= call->deadline) return call->done(std::move(status));
    executor_.PostAt(again, lifetime_.Guard([this, call] { Attempt(call); }));
  }

  void Ask();
  template <class Request>
  void Ask(const Method<Request, v1::FindCoordinatorResponse>& method, Request request);
  void Found(const std::string& asked, absl::StatusOr<v1::FindCoordinatorResponse> response);

  const Options options_;
  const std::string group_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  MetadataCache metadata_;
  // The coordinator's address; empty if it is unknown.
  std::string coordinator_;
  // True if a NOT_COORDINATOR error has changed the address since the last lookup.
  bool followed_hint_ = false;
  std::vector<Waiting> waiting_;
  bool asking_ = false;
  uint64_t unclear_attempts_ = 0;
  TimerId timer_;
  Backoff pause_{Duration::Milliseconds(20), Duration::Milliseconds(500)};
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_COORDINATOR_CALLER_H_
