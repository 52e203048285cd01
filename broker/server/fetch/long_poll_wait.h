#ifndef CONCLAVE_BROKER_SERVER_FETCH_LONG_POLL_WAIT_H_
#define CONCLAVE_BROKER_SERVER_FETCH_LONG_POLL_WAIT_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "broker/server/fetch/fetch_collector.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/time.h"
#include "common/network/rpc/joint_wait.h"
#include "common/network/rpc/request_context.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Decides when a long poll is answered: when it has `min_bytes`, after `max_wait_ms`, or when the
// response can take no more records of a partition. A partition reaches that point at its size
// limit, at the end of a read from the bucket, and after an error. So a consumer that is behind
// does not wait for new records.
//
// In each case the collector first finishes its reads from the files, until shortly before the
// deadline. Otherwise a client would never get records from a slow disk.
// The parts of a fetch for several shards count their bytes together, and end together. A fetch
// also ends early if its user has no memory for the records that it would keep.
//
// Not thread-safe; use it on the shard's executor.
class LongPollWait {
 public:
  // `on_ready` is called once, when the response is due. It must destroy this object. The
  // references must outlive this object.
  LongPollWait(Executor& executor, const v1::FetchRequest& request, const RequestContext& caller,
               std::function<void()> on_ready);
  ~LongPollWait();

  // Runs one step of the collector, and checks whether the response is due. Call this first, and
  // whenever the collector has work. May call `on_ready`.
  void Advance(FetchCollector& collector);

 private:
  void OnTimer(FetchCollector& collector);
  // Returns the bytes that are ready for this fetch on all shards together.
  size_t ShareBytes(FetchCollector& collector);
  // Reserves memory for the collected records. Returns false if they exceed the user's memory
  // budget.
  bool ReserveMemory(const FetchCollector& collector);

  Executor& executor_;
  const size_t min_bytes_;
  const std::string account_;
  FairBudget::Reservation memory_;
  std::function<void()> on_ready_;
  // The time at which `max_wait_ms` expires.
  MonotonicTime end_of_wait_;
  // The time at which the response is sent even if reads are still running.
  MonotonicTime deadline_;
  // True if the fetch no longer waits for new records, but only for reads that are in progress.
  bool is_ending_ = false;
  std::optional<TimerId> timer_;
  // Sums up the bytes of all shards of this fetch, for `min_bytes`. It is nullptr if the fetch
  // reads from only this shard.
  const std::shared_ptr<JointWait> joint_wait_;
  size_t shared_bytes_ = 0;
  bool is_watching_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_LONG_POLL_WAIT_H_
