#ifndef CONCLAVE_BROKER_SERVER_FETCH_DELAYED_FETCH_H_
#define CONCLAVE_BROKER_SERVER_FETCH_DELAYED_FETCH_H_

#include <cstddef>
#include <functional>

#include "broker/server/fetch/fetch_collector.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/long_poll_wait.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// A fetch with one request and one response. LongPollWait decides when the response is sent.
//
// Not thread-safe; use it on the shard's executor.
class DelayedFetch {
 public:
  // `first_partition` is the index of the partition to read first; the fetch updates it for the
  // client's next request. `on_finished` is called after the response, and must destroy this
  // object. The references must outlive this object.
  DelayedFetch(const FetchContext& context, v1::FetchRequest request, const RequestContext& caller,
               size_t& first_partition, Responder<fetch_methods::FetchResponse> respond,
               std::function<void()> on_finished);

  // Starts the fetch. May call `on_finished` before it returns.
  void Start() { wait_.Advance(collector_); }

 private:
  void Respond();

  LongPollWait wait_;
  FetchCollector collector_;
  size_t& first_partition_;
  Responder<fetch_methods::FetchResponse> respond_;
  std::function<void()> on_finished_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_DELAYED_FETCH_H_
