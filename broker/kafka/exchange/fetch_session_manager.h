#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_FETCH_SESSION_MANAGER_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_FETCH_SESSION_MANAGER_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/kafka/exchange/environment.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/error_code.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/local_stream.h"
#include "common/network/rpc/request_context.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::kafka {

// The fetches of one connection, with or without a session (KIP-227). They all use one native
// FetchSession stream. A connection has at most one session, which ends with the connection. So
// the broker needs no cache of sessions, and a closed connection ends its long poll.
//
// Not thread-safe; use it on the executor of the connection.
class FetchSessionManager : private MessageHandler<fetch_methods::FetchResponse> {
 public:
  using Result = absl::StatusOr<fetch_methods::FetchResponse>;

  // `environment` must outlive this object.
  explicit FetchSessionManager(Environment& environment) : environment_(environment) {}
  ~FetchSessionManager() override;

  // Checks the session fields of a request, and updates the session. `uses_topic_ids` says whether
  // the version of the request names topics by their ids.
  ErrorCode BeginRequest(int32_t session_id, int32_t epoch, bool uses_topic_ids);
  // The id for the response; 0 if there is no session.
  int32_t session_id() const { return session_id_; }

  // Starts a fetch; the previous one must have ended. Lowers `max_bytes` to the share that this
  // connection has of the memory for responses. After an error there is no session.
  Future<Result> Fetch(v1::FetchSessionRequest request, const RequestContext& caller);
  // Ends the session, and the fetch in progress without a result.
  void Cancel();

 private:
  void OnMessage(fetch_methods::FetchResponse response) override;
  void OnClosed(absl::Status status) override;

  Environment& environment_;
  std::optional<LocalStream<v1::FetchSessionRequest, fetch_methods::FetchResponse>> stream_;
  std::optional<Future<Result>::Promise> waiting_;
  int32_t session_id_ = 0;
  int32_t last_session_id_ = 0;
  int32_t next_epoch_ = 0;
  bool uses_topic_ids_ = false;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_FETCH_SESSION_MANAGER_H_
