#ifndef CONCLAVE_BROKER_SERVER_ROUTING_SHARD_DISPATCHER_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_SHARD_DISPATCHER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/server.h"

namespace conclave::broker {

// Passes requests to the shards of this broker. A shard is *stuck* while its thread waits for a
// disk that hangs. Its requests then end with an error, so that they delay no others.
//
// Not thread-safe; use it on `executor`. All references must outlive it. Destroy it after all
// executors have stopped.
class ShardDispatcher {
 public:
  using OnStuck = std::function<void(const absl::Status&)>;

  // `shards` has the table of RPC handlers of each shard.
  ShardDispatcher(std::vector<const MethodTable*> shards, Executor& executor)
      : shards_(std::move(shards)), is_stuck_(shards_.size()), executor_(executor) {}

  int count() const { return static_cast<int>(shards_.size()); }
  const MethodTable& MethodsOf(int shard) const { return *shards_[static_cast<size_t>(shard)]; }
  Executor& executor() const { return executor_; }
  bool IsStuck(int shard) const { return is_stuck_[static_cast<size_t>(shard)]; }
  void SetStuck(int shard, bool is_stuck);

  // Calls `on_stuck` once if the shard's thread blocks on a hanging disk. To cancel that, pass the
  // result to Unwatch().
  uint64_t Watch(int shard, OnStuck on_stuck);
  // Cancels a Watch(). Returns false if its `on_stuck` has already been called.
  bool Unwatch(uint64_t watch) { return watches_.erase(watch) > 0; }

  // Sends a request to a shard, which executes its requests in order. `done` is called once, in a
  // later task.
  void Call(int shard, const char* method, AnyMessage request, const RequestContext& caller,
            std::function<void(absl::StatusOr<AnyMessage>)> done);

 private:
  const std::vector<const MethodTable*> shards_;
  std::vector<bool> is_stuck_;
  Executor& executor_;
  uint64_t last_watch_ = 0;
  std::map<uint64_t, std::pair<int, OnStuck>> watches_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_SHARD_DISPATCHER_H_
