#ifndef CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_STREAM_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_STREAM_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "broker/server/services/produce_call.h"
#include "common/base/executor/lifetime.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// A stream of produce requests from one client. Requests with acks=0 get no response. It stops
// reading while too many requests wait, or while the client does not read its responses.
//
// Not thread-safe; use it on the shard's executor.
class ProduceStream : public MessageHandler<produce_methods::ProduceRequest> {
 public:
  using Stream = TypedServerStream<produce_methods::ProduceRequest, v1::ProduceResponse>;
  // Handles one produce request. Returns the bytes that could not be appended at once.
  using Produce = std::function<size_t(produce_methods::ProduceRequest, ProduceCall::Answer)>;

  // The broker stops reading requests from a stream while this many of them have no response yet.
  static constexpr int kMaxUnanswered = 256;
  // The broker stops reading from a stream while this many bytes of the stream's requests wait for
  // new segments or for other shards.
  static constexpr size_t kMaxUnappendedBytes = size_t{8} << 20;

  // `on_closed` may destroy this object.
  ProduceStream(std::unique_ptr<Stream> stream, Produce produce, std::function<void()> on_closed)
      : stream_(std::move(stream)),
        produce_(std::move(produce)),
        on_closed_(std::move(on_closed)) {}

  void Start() { stream_->Start(this); }

 private:
  void OnMessage(produce_methods::ProduceRequest request) override;
  void OnDrained() override;
  void OnHalfClose() override;
  void OnClosed(absl::Status) override;

  void Answered(uint64_t number, const v1::ProduceResponse& response, bool silent);
  void Send(const v1::ProduceResponse& response);
  void UpdateReading();

  const std::unique_ptr<Stream> stream_;
  const Produce produce_;
  std::function<void()> on_closed_;
  size_t bytes_since_check_ = 0;
  bool is_client_reading_ = true;
  bool reading_ = true;
  int unanswered_ = 0;
  uint64_t last_request_ = 0;
  // Maps the number of an unanswered request to the size of its batches that could not be appended
  // at once.
  std::map<uint64_t, size_t> unappended_;
  size_t unappended_bytes_ = 0;
  bool half_closed_ = false;
  bool closed_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_PRODUCE_STREAM_H_
