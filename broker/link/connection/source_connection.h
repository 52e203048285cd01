#ifndef CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_CONNECTION_H_
#define CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_CONNECTION_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/connection/source_network.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/lifetime.h"
#include "common/data/kafka/frame.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

class SourceHandshake;

// A Kafka client's connection to one broker of a source. It connects and logs in at the first
// call, at the next call after a failure, and before its SASL session expires.
//
// Use it on its executor. After its destruction, its pending futures never become ready.
class SourceConnection : private StreamHandler {
 public:
  SourceConnection(SourceNetwork& network, std::string endpoint, v1::LinkLogin login,
                   Executor& executor);
  ~SourceConnection() override;

  // Sends a request with the highest version in the range that the broker has. Any number of calls
  // may be pending; the broker answers them in their order. The result arrives in a later task.
  //
  // A timeout closes the connection and fails all calls. While a response keeps arriving, a call
  // may take ten times its timeout.
  //
  // The errors are NETWORK_EXCEPTION, AUTHENTICATION_FAILED and UNSUPPORTED_VERSION. Their messages
  // are printable, and name the endpoint.
  template <class Request>
  Future<absl::StatusOr<typename Request::Response>> Call(Request request, int16_t min_version,
                                                          int16_t max_version, Duration timeout) {
    auto call = std::make_unique<TypedCall<Request>>();
    call->request = std::move(request);
    call->key = Request::kKey;
    call->min_version = std::max(min_version, Request::kType.min_version);
    call->max_version = std::min(max_version, Request::kType.max_version);
    call->timeout = timeout;
    auto future = call->promise.future();
    Enqueue(std::move(call));
    return future;
  }

  const std::string& endpoint() const { return endpoint_; }

 private:
  struct PendingCall {
    virtual ~PendingCall() = default;
    virtual Buffer Write() = 0;
    virtual absl::Status Read(const Buffer& frame, int32_t& correlation_id) = 0;
    // Resumes the caller with the error, or with the response that Read() has decoded.
    virtual void Finish(const absl::Status& status) = 0;

    kafka::ApiKey key{};
    int16_t min_version = 0;
    int16_t max_version = 0;
    kafka::RequestHeader header;
    Duration timeout;
    TimerId timer;
    // The number of times that the call's timer has fired.
    int timeouts = 0;
    // The bytes that the stream had received when the timer last fired.
    uint64_t received_bytes = 0;
  };

  template <class Request>
  struct TypedCall : PendingCall {
    Buffer Write() override { return kafka::WriteRequest(header, request); }
    absl::Status Read(const Buffer& frame, int32_t& correlation_id) override {
      return kafka::ReadResponse(frame, header.api_version, correlation_id, response);
    }
    void Finish(const absl::Status& status) override {
      if (!status.ok()) return promise.Set(status);
      promise.Set(std::move(response));
    }

    Request request;
    typename Request::Response response;
    typename Future<absl::StatusOr<typename Request::Response>>::Promise promise;
  };

  void OnMessage(Buffer frame) override;
  void OnClosed(absl::Status status) override;

  void Enqueue(std::unique_ptr<PendingCall> call);
  // Sends the queued calls if the connection is authenticated. Otherwise connects as soon as
  // possible.
  void Advance();
  void Connect();
  void ContinueHandshake(const Buffer& frame);
  void SendWaiting();
  void StartTimer(PendingCall& call);
  void OnTimeout(PendingCall& call);
  // Closes the stream, and fails all calls.
  void Fail(const absl::Status& error);
  void FailLater(std::unique_ptr<PendingCall> call, const absl::Status& error);

  SourceNetwork& network_;
  const std::string endpoint_;
  const v1::LinkLogin login_;
  Executor& executor_;

  std::deque<std::unique_ptr<PendingCall>> waiting_;
  std::deque<std::unique_ptr<PendingCall>> sent_;
  std::unique_ptr<SourceHandshake> handshake_;
  std::unique_ptr<Stream> stream_;
  // From this time on, new calls wait for a reconnect, because the SASL session expires soon.
  MonotonicTime renewal_time_;
  // The number of bytes that the stream had received when it delivered its last frame.
  uint64_t bytes_at_last_frame_ = 0;
  int32_t correlation_id_ = 0;
  // True if the broker has ever answered a call, which shows that the link's security settings
  // match the broker's listener.
  bool has_answered_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_CONNECTION_SOURCE_CONNECTION_H_
