#include "broker/server/transactions/transaction_host.h"

#include <utility>
#include <variant>

#include "common/base/error/status_macros.h"

namespace conclave::broker {
namespace {

// The ledger has a further copy of the id.
size_t BytesOfId(const std::string& id) { return (kStateCopies + 1) * (320 + id.size()); }

template <class Groups>
size_t BytesOfParticipants(size_t partitions, const Groups& groups) {
  constexpr size_t kEntryBytes = 64;
  size_t bytes = partitions * kEntryBytes;
  for (const std::string& group : groups) bytes += kEntryBytes + group.size();
  return kStateCopies * bytes;
}

}  // namespace

TransactionHost::TransactionHost(PartitionId id, const transaction::TransactionConfig& config,
                                 transaction::TransactionCoordinator::Counters& counters,
                                 OnReply on_reply, ReplicaSet& replicas, PeerCaller& peers,
                                 CoordinatorMemory& memory)
    : CoordinatorHost(transaction::kTransactions, id, replicas, peers.executor(), memory),
      on_reply_(std::move(on_reply)),
      peers_(peers),
      coordinator_(config, counters) {}

const MarkerSender* TransactionHost::FindSender(const std::string& transactional_id) const {
  const auto found = senders_.find(transactional_id);
  return found == senders_.end() ? nullptr : found->second.get();
}

StateSize TransactionHost::GrowthBy(const v1::InitTransactionsRequest& request) const {
  const std::string& id = request.transactional_id();
  return {.stored = coordinator_.speculative().Find(id) == nullptr ? BytesOfId(id) : 0};
}

StateSize TransactionHost::GrowthBy(const v1::VerifyTransactionRequest& request) {
  if (!request.adds()) return {};
  return {.active = BytesOfParticipants(static_cast<size_t>(request.partitions_size()),
                                        request.groups())};
}

StateSize TransactionHost::SizeOf(const std::string& transactional_id) const {
  const transaction::Transaction* found = coordinator_.speculative().Find(transactional_id);
  if (found == nullptr) return {};
  const size_t id_bytes = BytesOfId(transactional_id);
  // The tables of unfinished transactions repeat the id.
  return {id_bytes, found->IsUnfinished()
                        ? id_bytes + BytesOfParticipants(found->partitions.size(), found->groups)
                        : 0};
}

void TransactionHost::ListKeys(StateLedger& ledger) {
  for (const auto& [id, stored] : coordinator_.speculative().all()) ledger.Add(id, stored.owner);
}

absl::Status TransactionHost::Admit(coordinator::Record& record, FeatureLevel level) const {
  if (level >= kOwnerLevel) {
    ASSIGN_OR_RETURN(const std::string id, transaction::ParseKey(record.key));
    RETURN_IF_ERROR(transaction::SetOwner(record, ledger().OwnerOf(id)));
  }
  return transaction::AdmitRecord(record, level);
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
