#ifndef CONCLAVE_BROKER_SERVER_FETCH_WAITING_FETCH_H_
#define CONCLAVE_BROKER_SERVER_FETCH_WAITING_FETCH_H_

#include <cstddef>
#include <functional>
#include <optional>

#include "broker/server/fetch/fetch_collector.h"
#include "broker/server/fetch/fetch_context.h"
#include "common/executor/executor.h"
#include "common/rpc/fetch_methods.h"
#include "common/rpc/request_context.h"
#include "common/rpc/responder.h"
#include "common/types/time.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// A unary fetch. It responds when it has `min_bytes`, when a partition has an error, or after
// `max_wait_ms`. In each case it first finishes its reads from the files, until shortly before the
// deadline of the call. Otherwise a client would never get records from a slow disk.
//
// Not thread-safe; use it on the executor of the partitions.
class WaitingFetch {
 public:
  // `first_partition` is the entry of FetchTurns. `on_finished` is called after the response, and
  // may destroy this object. The references must outlive this object.
  WaitingFetch(const FetchContext& context, v1::FetchRequest request, const RequestContext& caller,
               size_t& first_partition, Responder<fetch_methods::FetchResponse> respond,
               std::function<void()> on_finished);
  ~WaitingFetch();

  // May call `on_finished`.
  void Start() { Advance(); }

 private:
  void Advance();
  void SetTimer(MonotonicTime when);
  void OnTimer();
  void Respond();

  Executor& executor_;
  FetchCollector collector_;
  size_t& first_partition_;
  Responder<fetch_methods::FetchResponse> respond_;
  std::function<void()> on_finished_;
  // The end of `max_wait_ms`, and the time at which the response is sent at the latest.
  MonotonicTime end_of_wait_;
  MonotonicTime deadline_;
  // True if the fetch waits only for its work in progress.
  bool is_ending_ = false;
  std::optional<TimerId> timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_WAITING_FETCH_H_
