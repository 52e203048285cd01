#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "broker/partition/reads/read_memory_limiter.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/fetch/delayed_fetch.h"
#include "broker/server/fetch/fetch_context.h"
#include "broker/server/fetch/fetch_partition_rotation.h"
#include "broker/server/fetch/fetch_session.h"
#include "broker/server/fetch/fetch_stream.h"
#include "broker/server/fetch/list_offsets_handler.h"
#include "broker/server/fetch/replica_selector.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Sends committed records to consumers, and answers requests for offsets (fetch.proto). It owns the
// requests in progress: each is a DelayedFetch, a FetchStream, a FetchSession or a
// ListOffsetsHandler.
//
// Not thread-safe; use it on the shard's executor. All references must outlive it.
class FetchService {
 public:
  FetchService(ReplicaManager& replicas, BucketService& bucket, Executor& executor,
               std::shared_ptr<ReadMemoryLimiter> budget);

  void AddMethods(MethodTable& table);
  // Returns a context that finds only the partitions for which the caller has the permission.
  FetchContext ContextOf(const RequestContext& caller);
  const ReplicaSelector& selector() const { return selector_; }

 private:
  template <class Request>
  struct Running {
    explicit Running(FetchContext own) : context(std::move(own)) {}

    const FetchContext context;
    std::optional<Request> request;
  };
  template <class Request>
  using Requests = std::map<uint64_t, Running<Request>>;

  // Creates and starts a request. Passes it a callback that removes it from `requests`.
  template <class Request, class... Arguments>
  void Start(Requests<Request>& requests, FetchContext context, Arguments&&... arguments);
  static v1::OffsetsForLeaderEpochResponse OffsetsForLeaderEpoch(
      const FetchContext& context, const v1::OffsetsForLeaderEpochRequest& request);

  ReplicaManager& replicas_;
  BucketService& bucket_;
  Executor& executor_;
  const std::shared_ptr<ReadMemoryLimiter> budget_;
  ReplicaSelector selector_;
  FetchPartitionRotation turns_;
  uint64_t last_number_ = 0;
  Requests<DelayedFetch> fetches_;
  Requests<FetchStream> streams_;
  Requests<FetchSession> sessions_;
  Requests<ListOffsetsHandler> listings_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_SERVICE_H_
