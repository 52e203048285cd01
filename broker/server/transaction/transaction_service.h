#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/coordinator_set.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/transaction/marker_quota.h"
#include "broker/server/transaction/peer_call_limiter.h"
#include "broker/server/transaction/transaction_coordinator_driver.h"
#include "common/base/random/random.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/gate.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::broker {

// Serves the requests for transaction coordinators (transaction.proto). It coordinates the
// transactional ids whose partition of __transaction_state this shard leads.
//
// Not thread-safe; use it on the shard's executor, and destroy it after that has stopped. All
// references must outlive it.
class TransactionService {
 public:
  // `controllers` must call back on the executor of `peers`. `random` must differ in each process.
  TransactionService(const transaction::TransactionConfig& config, Random random,
                     ReplicaManager& replicas, FailoverCaller& controllers,
                     InterBrokerClient& peers, CoordinatorMemory& memory);

  void AddMethods(MethodTable& table);
  // Aborts the open transactions in topics that a link has taken over. The link sets their records
  // aside, so they must not commit later.
  void OnMetadata();
  // Sets the maximum transaction timeout, and the time after which unused transactional ids expire.
  void SetTimes(Duration max_timeout, Duration id_expiration);

  const transaction::TransactionCoordinator::Counters& counters() const { return counters_; }
  // Returns the number of transactional ids that this shard coordinates.
  size_t CountIds() const;
  // Returns all unfinished transactions, the oldest first.
  std::vector<v1::OpenTransaction> OpenTransactions() const;

 private:
  template <class Response>
  using Done = std::function<void(absl::StatusOr<Response>)>;

  std::shared_ptr<TransactionCoordinatorDriver> MakeDriver(std::unique_ptr<Leadership> leadership);
  absl::Status CheckId(const std::string& transactional_id) const;
  absl::StatusOr<TransactionCoordinatorDriver*> DriverOf(const std::string& transactional_id);
  absl::StatusOr<TransactionCoordinatorDriver*> DriverOf(ProducerId producer) const;
  // Passes a request to the coordinator of `driver`. `user` becomes the owner of a new
  // transactional id.
  template <class Response, class Request>
  void Call(const absl::StatusOr<TransactionCoordinatorDriver*>& driver, const Request& request,
            Done<Response> done, const std::string& user = "");
  // Registers a method whose handler only passes the request to the transaction coordinator.
  template <class Request, class Response>
  void AddCall(MethodTable& table, const Method<Request, Response>& method);
  void OnReply(transaction::Reply reply);

  absl::StatusOr<v1::FindCoordinatorResponse> Find(
      const v1::FindTransactionCoordinatorRequest& request, const RequestContext& caller);
  absl::Status ChargeForMarkers(Gate& gate, const RequestContext& caller, int partitions);
  void Add(Gate& gate, const v1::AddToTransactionRequest& request, const RequestContext& caller,
           Responder<v1::AddToTransactionResponse> respond);
  void End(const v1::EndTransactionRequest& request, const RequestContext& caller,
           Responder<v1::TransactionalProducer> respond);
  void AbortProducer(const v1::AbortProducerTransactionRequest& request,
                     const RequestContext& caller, Responder<v1::AbortTransactionResponse> respond);
  void Describe(const v1::DescribeTransactionRequest& request, const RequestContext& caller,
                Responder<v1::TransactionDescription> respond);
  void List(const v1::ListTransactionsRequest& request, const RequestContext& caller,
            Responder<v1::ListTransactionsResponse> respond);

  transaction::TransactionConfig config_;
  Random random_;
  ReplicaManager& replicas_;
  InterBrokerClient& peers_;
  PeerCallLimiter marker_calls_;
  MarkerQuota marker_quota_;
  CoordinatorMemory& memory_;
  CoordinatorTopic offsets_topic_;
  transaction::TransactionCoordinator::Counters counters_;
  CoordinatorSet<TransactionCoordinatorDriver, transaction::TransactionImage> coordinators_;
  coordinator::RequestId last_request_;
  std::map<coordinator::RequestId, TransactionCoordinatorDriver::OnReply> requests_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_SERVICE_H_
