#include "broker/server/fetch/delayed_fetch.h"

#include <utility>

namespace conclave::broker {

DelayedFetch::DelayedFetch(const FetchContext& context, v1::FetchRequest request,
                           const RequestContext& caller, size_t& first_partition,
                           Responder<fetch_methods::FetchResponse> respond,
                           std::function<void()> on_finished)
    : wait_(context.executor, request, caller, [this] { Respond(); }),
      collector_(context, std::move(request), caller.peer, first_partition,
                 [this] { wait_.Advance(collector_); }),
      first_partition_(first_partition),
      respond_(std::move(respond)),
      on_finished_(std::move(on_finished)) {}

void DelayedFetch::Respond() {
  first_partition_ = collector_.FirstLeftOut().value_or(0);
  fetch_methods::FetchResponse response;
  // The response contains the errors of the partitions.
  collector_.Take(/*all=*/true, response).IgnoreError();
  respond_(std::move(response));
  std::exchange(on_finished_, nullptr)();
}

}  // namespace conclave::broker
