#ifndef CONCLAVE_BROKER_SERVER_SERVICES_FETCH_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_FETCH_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>

#include "absl/status/status.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_set.h"
#include "common/executor/executor.h"
#include "common/rpc/server.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// Sends committed records to consumers, and answers requests for offsets (fetch.proto). On a
// stream, it pushes records as fast as the client reads them. A unary fetch waits until there are
// enough records, a partition has an error, or the maximum wait time is over.
//
// Not thread-safe; use it on the executor of the partitions. All references must outlive it.
class FetchService {
 public:
  FetchService(ReplicaSet& replicas, Executor& executor);
  ~FetchService();

  void AddMethods(MethodTable& table);

  v1::OffsetsForLeaderEpochResponse OffsetsForLeaderEpoch(
      const v1::OffsetsForLeaderEpochRequest& request);

 private:
  class WaitingFetch;
  class FetchStream;
  struct OffsetListing;

  void ListOffsets(std::shared_ptr<OffsetListing> listing);
  void ListOffset(const v1::ListOffsetsPartition& asked, v1::ListOffsetsResult& result);
  static absl::Status LookUp(const Replica& replica, const v1::ListOffsetsPartition& asked,
                             v1::ListOffsetsResult& result);

  ReplicaSet& replicas_;
  Executor& executor_;
  uint64_t last_number_ = 0;
  std::map<uint64_t, std::unique_ptr<WaitingFetch>> waiting_;
  std::map<uint64_t, std::unique_ptr<FetchStream>> streams_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_FETCH_SERVICE_H_
