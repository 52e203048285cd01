#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_KAFKA_EXCHANGE_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_KAFKA_EXCHANGE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/kafka/exchange/connection_auth_state.h"
#include "broker/kafka/exchange/environment.h"
#include "broker/kafka/exchange/fetch_session_manager.h"
#include "broker/kafka/exchange/produce_error_tracker.h"
#include "broker/kafka/exchange/produced_partition_set.h"
#include "broker/kafka/exchange/producer_sequence_guard.h"
#include "broker/kafka/exchange/sasl_state.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/data/kafka/error_code.h"
#include "common/network/rpc/method.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/session_account.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::kafka {

class ConnectionShareSession;

// What the requests of one connection share.
struct ConnectionState {
  ConnectionState(Environment& shared, RequestContext client)
      : environment(shared), access(shared.methods.gate(), std::move(client)), fetches(shared) {}

  // Charges the memory of the connection's share session and producer tracking to the user's memory
  // budget. After an error, close the connection.
  absl::Status CountMemory();

  Environment& environment;
  ConnectionAuthState access;
  SaslState sasl;
  FetchSessionManager fetches;
  // The connection's share session (KIP-932); nullptr before the first request of a share group.
  std::shared_ptr<ConnectionShareSession> share_session;
  size_t share_session_bytes = 0;
  // Until this time, the share session may hold locks, which would end with the connection.
  MonotonicTime share_locks_end;
  ProducerSequenceGuard first_batches;
  ProduceErrorTracker refused_batches;
  ProducedPartitionSet used_partitions;
  // The id and the epoch of the last producer whose commit has found no open transaction.
  std::pair<int64_t, int32_t> early_commit = {-1, -1};
  // Charges the memory of this connection's state to its user. It is created only when the
  // connection's state becomes large.
  std::optional<SessionAccount> memory;
};

// One Kafka request, as its handler sees it. It exists until the handler has returned.
//
// Not thread-safe; use it on the executor of the connection.
class KafkaExchange {
 public:
  static constexpr Duration kDefaultTimeout = Duration::Seconds(30);
  // The longest throttle time that a producer is told. It is the default of delivery.timeout.ms.
  static constexpr Duration kLongestProduceThrottle = Duration::Seconds(120);

  // `connection` must outlive this object.
  KafkaExchange(ConnectionState& connection, RequestContext context, int16_t version,
                size_t request_bytes)
      : connection_(connection),
        context_(std::move(context)),
        version_(version),
        request_bytes_(request_bytes) {}

  int16_t version() const { return version_; }
  size_t request_bytes() const { return request_bytes_; }
  const RequestContext& context() const { return context_; }
  ConnectionState& connection() { return connection_; }
  const Environment& environment() const { return connection_.environment; }

  // Reserves memory until the request and its operations have ended; see RequestAccount. If not
  // enough memory is free, it calls CloseConnection() and returns false.
  bool ReserveMemory(size_t weight);

  // Starts an operation of Conclave's own API at once, on behalf of the client. Operations that run
  // on the same executor start in the order of the calls.
  template <class Request, class Response>
  Future<absl::StatusOr<Response>> Call(const Method<Request, Response>& method, Request request,
                                        Duration timeout = kDefaultTimeout) {
    const typename Future<absl::StatusOr<Response>>::Promise promise;
    CallAny(method.name, AnyMessage::Of(std::move(request)), timeout,
            [promise](absl::StatusOr<AnyMessage>&& response) {
              promise.Set(TakeResponse<Response>(response));
            });
    return promise.future();
  }

  // Returns the value for `throttle_time_ms` in the response to a produce or a fetch.
  int32_t ThrottleMilliseconds(ApiKey key);
  // Waits for a fixed time.
  Future<bool> Pause(Duration duration);
  // Keeps later requests of the connection from starting before this one has ended. A pipelined
  // handler must call it if it waits before it calls its operation.
  void RunAlone() { runs_alone_ = true; }
  bool runs_alone() const { return runs_alone_; }

  // These overloads return the error code for the response (see ToKafka), and count the request's
  // first error in the metrics.
  ErrorCode Report(ErrorCode code);
  ErrorCode Report(const v1::Error& error);
  ErrorCode Report(const absl::Status& status);
  ErrorCode first_error() const { return first_error_; }

  // Sets `error_code` and `error_message` in a part of the response.
  template <class Part>
  void SetError(Part& part, const v1::Error& error) {
    part.error_code = Report(error);
    part.error_message = std::nullopt;
    if (error.code() != v1::NONE) part.error_message = error.message();
  }
  template <class Part>
  void SetError(Part& part, const absl::Status& status) {
    SetError(part, ErrorFromStatus(status));
  }

  // The handler's result is not sent, because the client expects no response.
  void SuppressResponse() { has_response_ = false; }
  bool has_response() const { return has_response_; }
  // Closes the connection without sending a response. `why` goes to the log.
  void CloseConnection(absl::Status why) { close_reason_ = std::move(why); }
  const absl::Status& close_reason() const { return close_reason_; }

 private:
  // `done` is called on the executor of the connection.
  void CallAny(const char* method, AnyMessage request, Duration timeout, AnyResponder::Done done);

  ConnectionState& connection_;
  RequestContext context_;
  const int16_t version_;
  const size_t request_bytes_;
  // The memory of the request, and of the responses of its operations.
  const std::shared_ptr<std::vector<FairBudget::Reservation>> memory_ =
      std::make_shared<std::vector<FairBudget::Reservation>>();
  ErrorCode first_error_ = ErrorCode::kNone;
  bool has_response_ = true;
  bool runs_alone_ = false;
  absl::Status close_reason_;
};

// Converts the `timeout_ms` of a request. Some clients send 0 or less for "do not wait"; they get
// the default, because the result is more useful than a timeout.
Duration TimeoutOf(int32_t timeout_ms);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_KAFKA_EXCHANGE_H_
