#ifndef CONCLAVE_BROKER_SERVER_FETCH_WAITING_FETCH_H_
#define CONCLAVE_BROKER_SERVER_FETCH_WAITING_FETCH_H_

#include <cstddef>
#include <functional>

#include "broker/server/fetch/fetch_collector.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/fetch_wait.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// A unary fetch. It responds when FetchWait says so.
//
// Not thread-safe; use it on the shard's executor.
class WaitingFetch {
 public:
  // `first_partition` is the entry of FetchTurns. `on_finished` is called after the response, and
  // must destroy this object. The references must outlive this object.
  WaitingFetch(const FetchContext& context, v1::FetchRequest request, const RequestContext& caller,
               size_t& first_partition, Responder<fetch_methods::FetchResponse> respond,
               std::function<void()> on_finished);

  // May call `on_finished`.
  void Start() { wait_.Advance(collector_); }

 private:
  void Respond();

  FetchWait wait_;
  FetchCollector collector_;
  size_t& first_partition_;
  Responder<fetch_methods::FetchResponse> respond_;
  std::function<void()> on_finished_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_WAITING_FETCH_H_
