#ifndef CONCLAVE_BROKER_SERVER_TRANSACTIONS_TRANSACTION_HOST_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTIONS_TRANSACTION_HOST_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "broker/server/coordinators/coordinator_host.h"
#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/transactions/marker_sender.h"
#include "broker/transaction/transaction_coordinator.h"

namespace conclave::broker {

// Runs the transaction coordinator for one partition of __transaction_state, and writes its
// markers; see CoordinatorHost.
class TransactionHost final : public CoordinatorHost {
 public:
  using OnReply = std::function<void(transaction::Reply)>;

  // This broker must be the leader of `id`.
  TransactionHost(PartitionId id, const transaction::TransactionConfig& config,
                  transaction::TransactionCoordinator::Counters& counters, OnReply on_reply,
                  ReplicaSet& replicas, PeerCaller& peers, CoordinatorMemory& memory);

  Handle<transaction::TransactionCoordinator> Coordinator() { return {*this, coordinator_}; }
  const transaction::TransactionImage& transactions() const { return coordinator_.committed(); }
  // Returns an error while transactions() is not complete.
  absl::Status CheckServing() const { return coordinator_.CheckServing(); }
  // Returns nullptr if the host is not writing markers for this transactional id.
  const MarkerSender* FindSender(const std::string& transactional_id) const;
  // Return the memory that a request can add. No other request adds any.
  StateSize GrowthBy(const v1::InitTransactionsRequest& request) const;
  static StateSize GrowthBy(const v1::VerifyTransactionRequest& request);

 private:
  coordinator::Coordinator& state_machine() override { return coordinator_; }
  bool ExecuteActions() override;
  absl::Status Admit(coordinator::Record& record, FeatureLevel level) const override;
  StateSize SizeOf(const std::string& transactional_id) const override;
  void ListKeys(StateLedger& ledger) override;
  void Write(transaction::WriteMarkers markers);

  const OnReply on_reply_;
  PeerCaller& peers_;
  transaction::TransactionCoordinator coordinator_;
  std::map<std::string, std::unique_ptr<MarkerSender>> senders_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTIONS_TRANSACTION_HOST_H_
