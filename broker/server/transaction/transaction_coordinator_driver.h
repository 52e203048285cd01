#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_COORDINATOR_DRIVER_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_COORDINATOR_DRIVER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "broker/coordinator/types.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/server/coordinator/coordinator_driver.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/coordinator/state_memory_tracker.h"
#include "broker/server/transaction/marker_sender.h"
#include "broker/server/transaction/peer_call_limiter.h"
#include "broker/transaction/image.h"
#include "broker/transaction/runtime_types.h"
#include "broker/transaction/transaction_config.h"
#include "broker/transaction/transaction_coordinator.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {

// Runs the transaction coordinator for one partition of __transaction_state, and writes its
// markers; see CoordinatorDriver.
class TransactionCoordinatorDriver final : public CoordinatorDriver {
 public:
  using OnReply = std::function<void(transaction::Reply)>;

  TransactionCoordinatorDriver(std::unique_ptr<Leadership> leadership,
                               const transaction::TransactionConfig& config,
                               transaction::TransactionCoordinator::Counters& counters,
                               OnReply on_reply, const MetadataImage& image,
                               InterBrokerClient& peers, PeerCallLimiter& marker_calls,
                               CoordinatorMemory& memory);

  Handle<transaction::TransactionCoordinator> Coordinator() { return {*this, coordinator_}; }
  const transaction::TransactionImage& transactions() const { return coordinator_.committed(); }
  // Returns an error while transactions() is not complete.
  absl::Status CheckServing() const { return coordinator_.CheckServing(); }
  // Returns the sender that is writing the markers of this transactional id, or nullptr.
  const MarkerSender* FindSender(const std::string& transactional_id) const;
  // Returns how much the request can add to the coordinator's memory. Only InitTransactions and
  // VerifyTransaction requests add memory.
  StateSize GrowthBy(const v1::InitTransactionsRequest& request) const;
  static StateSize GrowthBy(const v1::VerifyTransactionRequest& request);

 private:
  coordinator::Coordinator& state_machine() override { return coordinator_; }
  bool ExecuteActions() override;
  absl::Status Admit(coordinator::Record& record, FeatureLevel level) const override;
  StateSize SizeOf(const std::string& transactional_id) const override;
  void ListKeys(StateMemoryTracker& tracker) override;
  void Write(transaction::WriteMarkers markers);

  const OnReply on_reply_;
  InterBrokerClient& peers_;
  PeerCallLimiter& marker_calls_;
  transaction::TransactionCoordinator coordinator_;
  std::map<std::string, std::unique_ptr<MarkerSender>> senders_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_TRANSACTION_COORDINATOR_DRIVER_H_
