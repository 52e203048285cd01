#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_STREAM_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_STREAM_H_

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "broker/server/fetch/fetch_collector.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/message_size_tuner.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/server_stream.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// A stream to one consumer. It sends new records as soon as the stream accepts them. The first
// message contains every partition, even those without records. An error of a partition ends the
// stream, except for a malformed batch, which is reported and skipped.
//
// Not thread-safe; use it on the shard's executor.
class FetchStream : private MessageHandler<v1::FetchRequest> {
 public:
  using Stream = TypedServerStream<v1::FetchRequest, fetch_methods::FetchResponse>;

  // `on_closed` may destroy this object. `context` must outlive this object.
  FetchStream(const FetchContext& context, std::unique_ptr<Stream> stream,
              std::function<void()> on_closed)
      : context_(context), stream_(std::move(stream)), on_closed_(std::move(on_closed)) {}

  void Start() { stream_->Start(this); }

 private:
  void OnMessage(v1::FetchRequest request) override;
  void OnDrained() override { Advance(); }
  void OnAclsChanged() override;
  void OnClosed(absl::Status) override { std::exchange(on_closed_, nullptr)(); }

  void Advance();
  void End(const absl::Status& why);

  const FetchContext& context_;
  const std::unique_ptr<Stream> stream_;
  std::function<void()> on_closed_;
  // Reads the records to send. It is set from the arrival of the request until the stream ends.
  std::optional<FetchCollector> collector_;
  std::optional<MessageSizeTuner> size_;
  bool has_sent_ = false;
  bool has_ended_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_STREAM_H_
