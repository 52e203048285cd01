#include "broker/server/transaction/transaction_coordinator_driver.h"

#include <cstddef>
#include <utility>
#include <variant>

#include "broker/transaction/transaction.h"
#include "common/base/error/status_macros.h"

namespace conclave::broker {
namespace {

// The tracker has a further copy of the id.
size_t BytesOfId(const std::string& id) { return (kStateCopies + 1) * (320 + id.size()); }

template <class Groups>
size_t BytesOfParticipants(size_t partitions, const Groups& groups) {
  constexpr size_t kEntryBytes = 64;
  // At the end of the transaction, each group has a call that waits in the PeerCallLimiter.
  constexpr size_t kWaitingCallBytes = 160;
  // The MarkerSender has a further copy of the participants.
  constexpr size_t kCopies = kStateCopies + 1;
  size_t bytes = kCopies * partitions * kEntryBytes;
  for (const std::string& group : groups)
    bytes += kCopies * (kEntryBytes + group.size()) + kWaitingCallBytes + group.size();
  return bytes;
}

}  // namespace

TransactionCoordinatorDriver::TransactionCoordinatorDriver(
    std::unique_ptr<Leadership> leadership, const transaction::TransactionConfig& config,
    transaction::TransactionCoordinator::Counters& counters, OnReply on_reply,
    const MetadataImage& image, InterBrokerClient& peers, PeerCallLimiter& marker_calls,
    CoordinatorMemory& memory)
    : CoordinatorDriver(transaction::kTransactions, std::move(leadership), image, peers.executor(),
                        memory),
      on_reply_(std::move(on_reply)),
      peers_(peers),
      marker_calls_(marker_calls),
      coordinator_(config, counters) {}

const MarkerSender* TransactionCoordinatorDriver::FindSender(
    const std::string& transactional_id) const {
  const auto found = senders_.find(transactional_id);
  return found == senders_.end() ? nullptr : found->second.get();
}

StateSize TransactionCoordinatorDriver::GrowthBy(const v1::InitTransactionsRequest& request) const {
  const std::string& id = request.transactional_id();
  return {.stored = coordinator_.speculative().Find(id) == nullptr ? BytesOfId(id) : 0};
}

StateSize TransactionCoordinatorDriver::GrowthBy(const v1::VerifyTransactionRequest& request) {
  if (!request.adds()) return {};
  return {.active = BytesOfParticipants(static_cast<size_t>(request.partitions_size()),
                                        request.groups())};
}

StateSize TransactionCoordinatorDriver::SizeOf(const std::string& transactional_id) const {
  const transaction::Transaction* found = coordinator_.speculative().Find(transactional_id);
  if (found == nullptr) return {};
  const size_t id_bytes = BytesOfId(transactional_id);
  // The tables of unfinished transactions repeat the id.
  return {id_bytes, found->IsUnfinished()
                        ? id_bytes + BytesOfParticipants(found->partitions.size(), found->groups)
                        : 0};
}

void TransactionCoordinatorDriver::ListKeys(StateMemoryTracker& tracker) {
  for (const auto& [id, stored] : coordinator_.speculative().all()) tracker.Add(id, stored.owner);
}

absl::Status TransactionCoordinatorDriver::Admit(coordinator::Record& record,
                                                 FeatureLevel level) const {
  if (level >= kOwnerLevel) {
    ASSIGN_OR_RETURN(const std::string id, transaction::ParseKey(record.key));
    RETURN_IF_ERROR(transaction::SetOwner(record, tracker().OwnerOf(id)));
  }
  return transaction::AdmitRecord(record, level);
}

bool TransactionCoordinatorDriver::ExecuteActions() {
  return ExecuteAll(coordinator_.TakeActions(), [this](auto& action) {
    if (auto* markers = std::get_if<transaction::WriteMarkers>(&action))
      return Write(std::move(*markers));
    on_reply_(std::get<transaction::Reply>(std::move(action)));
  });
}

void TransactionCoordinatorDriver::Write(transaction::WriteMarkers markers) {
  const std::string id = markers.transactional_id;
  const auto done = [this, id, number = markers.marker.number] {
    senders_.erase(id);
    Coordinator()->MarkersWritten(id, number, Now());
  };
  auto& sender = senders_[id];
  sender = std::make_unique<MarkerSender>(std::move(markers), epoch(), tracker().OwnerOf(id),
                                          peers_, marker_calls_, done);
  sender->Start();
}

}  // namespace conclave::broker
