#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SERVICE_H_

#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "common/network/rpc/server.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::broker {

// Serves the requests about transactions that go to the leader of a partition: WriteMarkers and
// DescribeProducers.
//
// Not thread-safe; use it on the shard's executor. All references must outlive it.
class MarkerService {
 public:
  MarkerService(ReplicaManager& replicas, InterBrokerClient& peers)
      : replicas_(replicas), peers_(peers) {}

  void AddMethods(MethodTable& table);

 private:
  void WriteMarkers(const v1::WriteMarkersRequest& request,
                    Responder<v1::WriteMarkersResponse> respond);
  absl::StatusOr<v1::DescribeProducersResponse> DescribeProducers(
      const v1::DescribeProducersRequest& request, Permissions& permissions) const;

  ReplicaManager& replicas_;
  InterBrokerClient& peers_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SERVICE_H_
