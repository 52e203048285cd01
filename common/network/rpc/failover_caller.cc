#include "common/network/rpc/failover_caller.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/random/backoff.h"
#include "common/network/transport/not_sent.h"

namespace conclave {
namespace {

constexpr Duration kLongestRetryPause = Duration::Milliseconds(500);

// Returns true if an attempt got no answer: a timeout or a broken connection.
bool IsNoResponse(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return code == v1::NETWORK_EXCEPTION || code == v1::REQUEST_TIMED_OUT;
}

// Returns advice if the server has accepted the connection and then closed it.
const char* WrongPortAdvice(const absl::Status& status) {
  const absl::string_view message = status.message();
  const bool is_closed = absl::StrContains(message, "Socket closed") ||
                         absl::StrContains(message, "Connection reset by peer");
  if (!is_closed || absl::StrContains(message, "Kafka")) return "";
  return ". If the server is running, check that this is its gRPC port, and not one for Kafka";
}

// Returns the final error. If the last attempt got no answer, the error lists all endpoints and
// the last answer of an earlier attempt.
absl::Status FinalError(const absl::Status& status, const absl::Status& answer, int attempts,
                        const std::vector<std::string>& endpoints) {
  if (!IsNoResponse(status)) return status;
  // A broker that forwards the request may have added the same answer already.
  const bool is_new = !answer.ok() && status.message().find(answer.message()) == std::string::npos;
  return MakeError(
      ErrorCodeOf(status), "no answer after ", attempts, attempts == 1 ? " try" : " tries", " (",
      absl::StrJoin(endpoints, ", "), "); last error: ", std::string(status.message()),
      is_new ? absl::StrCat("; earlier answer: ", Describe(answer)) : "", WrongPortAdvice(status));
}

absl::Status InDoubt(const absl::Status& status, int attempts) {
  return MakeError(v1::REQUEST_TIMED_OUT, "no answer shows the outcome after ", attempts,
                   " attempts. If the request is a change, it may have been done, or may still be "
                   "executed; check the result before you retry. Last error: ",
                   Describe(status));
}

}  // namespace

bool IsRetriableElsewhere(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  // This endpoint now belongs to another cluster, but the other endpoints may still belong to the
  // right one.
  if (code == v1::INCONSISTENT_CLUSTER_ID) return true;
  return IsRetriable(code) && code != v1::UNKNOWN_TOPIC_OR_PARTITION;
}

// One call with all its attempts. The tasks and callbacks that wait for its next step own it.
class FailoverCaller::Pending : public std::enable_shared_from_this<Pending> {
 public:
  Pending(std::shared_ptr<Shared> shared, const char* method, Buffer request, Repeatable repeatable,
          MonotonicTime deadline, std::string caller, Done<Buffer> done)
      : shared_(std::move(shared)),
        method_(method),
        request_(std::move(request)),
        repeatable_(repeatable),
        deadline_(deadline),
        caller_(std::move(caller)),
        done_(std::move(done)) {}

  void Attempt() {
    const MonotonicTime now = shared_->executor.clock().Now();
    const auto& history = shared_->options.broker_history;
    const CallOptions options{
        .deadline = std::min(deadline_, now + shared_->options.attempt_timeout),
        .caller = history ? WithBrokerHistory(caller_, history()) : caller_,
        .connection = shared_->options.connection};
    is_late_retry_ = ++attempts_ > 1 && now + kLongestRetryPause >= deadline_;
    const std::string endpoint = shared_->chooser->current();
    shared_->transport.Call(endpoint, method_, request_, options, shared_->executor,
                            [self = shared_from_this(), endpoint](absl::StatusOr<Buffer> response) {
                              if (response.ok()) return self->done_(std::move(response));
                              self->Failed(endpoint, response.status());
                            });
  }

 private:
  void Failed(const std::string& endpoint, const absl::Status& status) {
    const bool elsewhere = IsRetriableElsewhere(status);
    if (elsewhere) shared_->chooser->Failed(endpoint, status);
    if (!IsNoResponse(status)) answer_ = status;
    // A broker that forwards the request uses nearly all the time, and then says why it has failed.
    // A retry in the remaining moment must not hide that reason.
    if (!is_late_retry_) reason_ = status;
    const bool had_no_effect = HasNoEffect(ErrorCodeOf(status)) || WasNotSent(status);
    const bool may_repeat = repeatable_ == Repeatable::kYes || had_no_effect;
    const MonotonicTime retry_at = shared_->executor.clock().Now() + backoff_.Next();
    if (!elsewhere || !may_repeat || retry_at >= deadline_) {
      // The last error shows only that this node did not execute the request. A node that was asked
      // earlier may have executed it.
      if (in_doubt_ && elsewhere && HasNoEffect(ErrorCodeOf(status))) {
        return done_(InDoubt(status, attempts_));
      }
      const absl::Status last = IsNoResponse(status) && IsNoResponse(reason_)
                                    ? MakeError(ErrorCodeOf(status), std::string(reason_.message()))
                                    : status;
      return done_(FinalError(last, answer_, attempts_, shared_->chooser->endpoints()));
    }
    if (!had_no_effect) in_doubt_ = true;
    shared_->executor.PostAt(retry_at, [self = shared_from_this()] { self->Attempt(); });
  }

  const std::shared_ptr<Shared> shared_;
  const char* const method_;
  const Buffer request_;
  const Repeatable repeatable_;
  const MonotonicTime deadline_;
  const std::string caller_;
  Done<Buffer> done_;
  int attempts_ = 0;
  // The last error that a node has sent. Timeouts and broken connections do not change it.
  absl::Status answer_;
  // The error of the last attempt that was not a retry just before the deadline.
  absl::Status reason_;
  bool is_late_retry_ = false;
  // True if an attempt has failed without showing whether the request was executed.
  bool in_doubt_ = false;
  Backoff backoff_{Duration::Milliseconds(20), kLongestRetryPause};
};

void FailoverCaller::CallAny(const AnyMethod& method, AnyMessage request, Repeatable repeatable,
                             MonotonicTime deadline, AnyResponder::Done done, std::string caller) {
  if (request.cluster_id().empty()) request.set_cluster_id(shared_->options.cluster_id);
  Start(method.name, request.Serialize(), repeatable, deadline, std::move(caller),
        [method, done = std::move(done)](absl::StatusOr<Buffer> bytes) mutable {
          if (!bytes.ok()) return done(bytes.status());
          AnyMessage response(method.response);
          if (!response.Parse(*bytes)) return done(MalformedMessage(method.name));
          done(std::move(response));
        });
}

void FailoverCaller::Start(const char* method, Buffer request, Repeatable repeatable,
                           MonotonicTime deadline, std::string caller, Done<Buffer> done) {
  auto call = std::make_shared<Pending>(shared_, method, std::move(request), repeatable, deadline,
                                        std::move(caller), std::move(done));
  shared_->executor.Post([call = std::move(call)] { call->Attempt(); });
}

}  // namespace conclave
