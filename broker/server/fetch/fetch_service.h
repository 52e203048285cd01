#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>

#include "broker/partition/reads/read_budget.h"
#include "broker/partition/replica_set.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/fetch_session.h"
#include "broker/server/fetch/fetch_stream.h"
#include "broker/server/fetch/fetch_turns.h"
#include "broker/server/fetch/offset_listing.h"
#include "broker/server/fetch/waiting_fetch.h"
#include "common/executor/executor.h"
#include "common/rpc/server.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Sends committed records to consumers, and answers requests for offsets (fetch.proto). It owns the
// requests in progress: each is a WaitingFetch, a FetchStream, a FetchSession or an OffsetListing.
//
// Not thread-safe; use it on the executor of the partitions. All references must outlive it.
class FetchService {
 public:
  FetchService(ReplicaSet& replicas, Executor& executor);

  void AddMethods(MethodTable& table);

 private:
  template <class Request>
  using Requests = std::map<uint64_t, std::unique_ptr<Request>>;

  // Creates and starts a request. Passes it a callback that removes it from `requests`.
  template <class Request, class... Arguments>
  void Start(Requests<Request>& requests, Arguments&&... arguments);
  // Ends the largest sessions while all of them together have too many partitions.
  void OnSessionResized(int64_t change);
  v1::OffsetsForLeaderEpochResponse OffsetsForLeaderEpoch(
      const v1::OffsetsForLeaderEpochRequest& request) const;

  ReadBudget budget_;
  const FetchContext context_;
  FetchTurns turns_;
  uint64_t last_number_ = 0;
  Requests<WaitingFetch> fetches_;
  Requests<FetchStream> streams_;
  Requests<FetchSession> sessions_;
  int64_t session_partitions_ = 0;
  Requests<OffsetListing> listings_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_SERVICE_H_
