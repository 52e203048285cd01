#ifndef CONCLAVE_BROKER_SERVER_ROUTING_SPLIT_REQUEST_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_SPLIT_REQUEST_H_

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/server/routing/request_items.h"
#include "broker/server/routing/shard_caller.h"
#include "broker/server/routing/shard_finder.h"
#include "common/error/error.h"

namespace conclave::broker {

// Splits a request by shard, and joins the responses. The response has one result for each item, in
// the order of the request. If a shard does not answer, its items get the error; other shards may
// have executed their items.
//
// Not thread-safe; use it on the executor of the ShardCaller.
template <class Request, class Response>
class SplitRequest {
 public:
  using Done = std::function<void(Response)>;

  SplitRequest(Request request, const ShardFinder& finder) : join_(std::make_shared<Join>()) {
    Request items = TakeItems(request);
    if constexpr (requires { HeaderOf(request).correlation_id(); })
      join_->response.set_correlation_id(HeaderOf(request).correlation_id());
    for (int i = 0; i < ItemsOf(items).size(); ++i) {
      const int shard = finder.ShardOf(ItemsOf(items)[i]);
      AddEmptyResult(ItemsOf(items)[i], join_->response);
      MoveItem(items, i, parts_.try_emplace(shard, request).first->second);
      join_->places[shard].push_back(i);
    }
  }

  // The request for each shard. The caller may change everything except the items.
  std::map<int, Request>& parts() { return parts_; }

  // Sends the parts. Call this once. `done` is called once, even if this object has been destroyed
  // by then.
  void Send(ShardCaller& shards, const Method<Request, Response>& method,
            const RequestContext& caller, Done done) {
    if (parts_.empty()) return done(std::move(join_->response));
    join_->done = std::move(done);
    for (auto& [shard, part] : parts_) {
      shards.Call(shard, method.name, AnyMessage::Of(std::move(part)), caller,
                  [join = join_, shard = shard](absl::StatusOr<AnyMessage> response) {
                    join->Take(shard, TakeResponse<Response>(response));
                    if (++join->answered == join->places.size())
                      join->done(std::move(join->response));
                  });
    }
  }

 private:
  struct Join {
    void Take(int shard, absl::StatusOr<Response> part) {
      int index = 0;
      for (const int place : places.at(shard)) {
        auto& result = ItemsOf(response)[place];
        if (!part.ok()) {
          *result.mutable_error() = ErrorFromStatus(part.status());
          continue;
        }
        if constexpr (requires { response.payloads; })
          response.payloads[static_cast<size_t>(place)] =
              std::move(part->payloads[static_cast<size_t>(index)]);
        result.Swap(&ItemsOf(*part)[index++]);
      }
    }

    Response response;
    // For each shard, the indexes of its items in the request.
    std::map<int, std::vector<int>> places;
    size_t answered = 0;
    Done done;
  };

  std::map<int, Request> parts_;
  const std::shared_ptr<Join> join_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_SPLIT_REQUEST_H_
