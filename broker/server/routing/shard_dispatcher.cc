#include "broker/server/routing/shard_dispatcher.h"

#include "common/base/error/error.h"

namespace conclave::broker {

uint64_t ShardDispatcher::Watch(int shard, OnStuck on_stuck) {
  executor_.CheckCurrent();
  watches_.emplace(++last_watch_, std::pair(shard, std::move(on_stuck)));
  return last_watch_;
}

void ShardDispatcher::Call(int shard, const char* method, AnyMessage request,
                           const RequestContext& caller,
                           std::function<void(absl::StatusOr<AnyMessage>)> done) {
  executor_.CheckCurrent();
  const uint64_t watch = Watch(shard, done);
  AnyResponder respond([this, &executor = executor_, watch,
                        done = std::move(done)](absl::StatusOr<AnyMessage> response) mutable {
    const LendingScope lending(executor);
    executor.Post([this, watch, done = std::move(done), response = std::move(response)]() mutable {
      if (Unwatch(watch)) done(std::move(response));
    });
  });
  MethodsOf(shard).CallAny(method, std::move(request), caller, std::move(respond));
}

void ShardDispatcher::SetStuck(int shard, bool is_stuck) {
  executor_.CheckCurrent();
  is_stuck_[static_cast<size_t>(shard)] = is_stuck;
  if (!is_stuck) return;
  std::vector<uint64_t> ended;
  for (const auto& [watch, entry] : watches_) {
    if (entry.first == shard) ended.push_back(watch);
  }
  const absl::Status why =
      MakeError(v1::REQUEST_TIMED_OUT,
                "a disk of the broker hangs. The request may still take effect; try again");
  for (const uint64_t watch : ended) {
    // A callback may have ended other watches.
    if (const auto entry = watches_.extract(watch)) entry.mapped().second(why);
  }
}

}  // namespace conclave::broker
