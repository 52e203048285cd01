#ifndef CONCLAVE_BROKER_SERVER_ROUTING_CLIENT_STREAM_TO_SHARD_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_CLIENT_STREAM_TO_SHARD_H_

#include <functional>
#include <utility>

#include "broker/server/routing/shard_dispatcher.h"
#include "common/network/rpc/local_stream.h"

namespace conclave::broker {

// A stream to one shard. It ends with an error if the shard's thread blocks on a hanging disk.
//
// Not thread-safe; use it on the executor of the ShardDispatcher, which must outlive it.
template <class In, class Out>
class ClientStreamToShard : private MessageHandler<Out> {
 public:
  using Pacing = typename LocalStream<In, Out>::Pacing;
  // Each of these callbacks may destroy the stream.
  struct Events {
    std::function<void(Out)> on_message;
    std::function<void(const absl::Status&)> on_closed;
    std::function<void()> on_drained = [] {};
  };

  ClientStreamToShard(ShardDispatcher& shards, int shard, const Method<In, Out>& method,
                      const RequestContext& caller, Pacing pacing, Events events)
      : shards_(shards),
        events_(std::move(events)),
        watch_(shards.Watch(shard, events_.on_closed)),
        stream_(shards.MethodsOf(shard), method, caller, shards.executor(), *this, pacing) {}
  ~ClientStreamToShard() override { shards_.Unwatch(watch_); }

  LocalStream<In, Out>* operator->() { return &stream_; }

 private:
  // Each handler copies its callback before calling it, because the callback may destroy this
  // object.
  void OnMessage(Out message) override { std::function{events_.on_message}(std::move(message)); }
  void OnDrained() override { std::function{events_.on_drained}(); }
  void OnClosed(absl::Status status) override {
    if (shards_.Unwatch(watch_)) std::function{events_.on_closed}(status);
  }

  ShardDispatcher& shards_;
  const Events events_;
  const uint64_t watch_;
  LocalStream<In, Out> stream_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_CLIENT_STREAM_TO_SHARD_H_
