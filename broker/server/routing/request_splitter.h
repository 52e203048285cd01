#ifndef CONCLAVE_BROKER_SERVER_ROUTING_REQUEST_SPLITTER_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_REQUEST_SPLITTER_H_

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/server/routing/request_items.h"
#include "broker/server/routing/shard_dispatcher.h"
#include "broker/server/routing/shard_finder.h"
#include "common/base/error/error.h"
#include "common/base/executor/future_group.h"

namespace conclave::broker {

// Splits a request by shard, and joins the responses. The response has one result for each item, in
// the order of the request. If a shard does not answer, its items get the error; other shards may
// have executed their items.
//
// Not thread-safe; use it on the executor of the ShardDispatcher.
template <class Request, class Response>
class RequestSplitter {
 public:
  using Done = std::function<void(Response)>;

  RequestSplitter(Request request, const ShardFinder& finder) {
    Request items = TakeItems(request);
    if constexpr (requires { HeaderOf(request).correlation_id(); })
      response_.set_correlation_id(HeaderOf(request).correlation_id());
    for (int i = 0; i < ItemsOf(items).size(); ++i) {
      const int shard = finder.ShardOf(ItemsOf(items)[i]);
      AddEmptyResult(ItemsOf(items)[i], response_);
      MoveItem(items, i, parts_.try_emplace(shard, request).first->second);
      places_[shard].push_back(i);
    }
  }

  // The request for each shard. The caller may change everything except the items.
  std::map<int, Request>& parts() { return parts_; }

  // Sends each shard its request, and passes the merged response to `done`. Call this once. `done`
  // is called once, even if this object has been destroyed by then.
  void Send(ShardDispatcher& shards, const Method<Request, Response>& method,
            const RequestContext& caller, Done done) {
    FutureGroup<absl::StatusOr<AnyMessage>> answers;
    for (auto& [shard, part] : parts_)
      shards.Call(shard, method.name, AnyMessage::Of(std::move(part)), caller, answers.Add());
    answers.All().Then([response = std::move(response_), places = std::move(places_),
                        done = std::move(done)](auto parts) mutable {
      auto part = parts.begin();
      for (const auto& [shard, indexes] : places)
        Join(TakeResponse<Response>(*part++), indexes, response);
      done(std::move(response));
    });
  }

 private:
  static void Join(absl::StatusOr<Response> part, const std::vector<int>& places,
                   Response& response) {
    if (part.ok() && ItemsOf(*part).size() != std::ssize(places))
      part = MakeError(v1::UNKNOWN_SERVER_ERROR,
                       "a shard has not returned one result for each item; please report this bug");
    int index = 0;
    for (const int place : places) {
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

  std::map<int, Request> parts_;
  // For each shard, the indexes of its items in the request.
  std::map<int, std::vector<int>> places_;
  Response response_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_REQUEST_SPLITTER_H_
