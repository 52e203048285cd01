#ifndef CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_STREAM_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_STREAM_H_

#include <functional>
#include <memory>
#include <utility>

#include "broker/server/routing/shard_dispatcher.h"
#include "broker/server/routing/shard_finder.h"
#include "common/network/rpc/server_stream.h"

namespace conclave::broker {

// The base of the classes that connect the stream of a client with streams to shards.
//
// Not thread-safe; use it on the executor of the ShardDispatcher.
template <class In, class Out>
class RoutedStream : protected MessageHandler<In> {
 public:
  using Stream = TypedServerStream<In, Out>;
  // The references must outlive the stream.
  struct Setup {
    ShardDispatcher& shards;
    const ShardFinder& finder;
    std::unique_ptr<Stream> stream;
    // Called when the client's stream has closed. It must destroy the RoutedStream.
    std::function<void()> on_closed;
  };

  explicit RoutedStream(Setup setup)
      : shards_(setup.shards),
        finder_(setup.finder),
        stream_(std::move(setup.stream)),
        on_closed_(std::move(setup.on_closed)) {}

  void Start() { stream_->Start(this); }

 protected:
  // Ends the client's stream.
  void End(const absl::Status& why) {
    if (std::exchange(has_ended_, true)) return;
    stream_->Finish(why);
    CloseParts();
  }
  // Destroys the streams to the shards.
  virtual void CloseParts() = 0;

  ShardDispatcher& shards_;
  const ShardFinder& finder_;
  const std::unique_ptr<Stream> stream_;
  bool has_ended_ = false;

 private:
  void OnClosed(absl::Status) override { std::exchange(on_closed_, nullptr)(); }

  std::function<void()> on_closed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_ROUTED_STREAM_H_
