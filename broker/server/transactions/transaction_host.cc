#include "broker/server/transactions/transaction_host.h"

#include <utility>
#include <variant>

namespace conclave::broker {

TransactionHost::TransactionHost(PartitionId id, const transaction::TransactionConfig& config,
                                 transaction::TransactionCoordinator::Counters& counters,
                                 OnReply on_reply, ReplicaSet& replicas, PeerCaller& peers)
    : CoordinatorHost(transaction::kTransactions, id, replicas, peers.executor()),
      on_reply_(std::move(on_reply)),
      peers_(peers),
      coordinator_(config, counters) {}

const MarkerSender* TransactionHost::FindSender(const std::string& transactional_id) const {
  const auto found = senders_.find(transactional_id);
  return found == senders_.end() ? nullptr : found->second.get();
}

bool TransactionHost::ExecuteActions() {
  return ExecuteAll(coordinator_.TakeActions(), [this](auto& action) {
    if (auto* markers = std::get_if<transaction::WriteMarkers>(&action))
      return Write(std::move(*markers));
    on_reply_(std::get<transaction::Reply>(std::move(action)));
  });
}

void TransactionHost::Write(transaction::WriteMarkers markers) {
  const std::string id = markers.transactional_id;
  const auto done = [this, id, number = markers.marker.number] {
    senders_.erase(id);
    Coordinator()->MarkersWritten(id, number, Now());
  };
  (senders_[id] = std::make_unique<MarkerSender>(std::move(markers), epoch(), peers_, done))
      ->Start();
}

}  // namespace conclave::broker
