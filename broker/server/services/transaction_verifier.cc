#include "broker/server/services/transaction_verifier.h"

#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

// The approximate memory that a waiting batch needs in addition to its bytes.
constexpr size_t kBytesOfWait = 1'000;
// The approximate memory of a producer's call to its coordinator.
constexpr size_t kBytesOfCall = 32 << 10;
constexpr size_t kMaxOwners = 20'000;

bool CanShareRequest(const TransactionVerifier::Batch& a, const TransactionVerifier::Batch& b) {
  return a.header.producer_epoch == b.header.producer_epoch && a.adds == b.adds;
}

}  // namespace

bool TransactionVerifier::Has(const std::string& transactional_id, ProducerId producer,
                              const PartitionId& partition) const {
  if (producers_.empty()) return false;
  const auto found = producers_.find({transactional_id, producer});
  return found != producers_.end() && found->second.partitions.contains(partition);
}

bool TransactionVerifier::IsOwner(const std::string& transactional_id, ProducerId producer) const {
  const auto found = owners_.find(producer);
  return found != owners_.end() && found->second == transactional_id;
}

absl::Status TransactionVerifier::Add(const std::string& user, const std::string& transactional_id,
                                      Batch batch) {
  executor_.CheckCurrent();
  const Key key(transactional_id, batch.header.producer_id);
  batch.memory =
      memory_.Reserve(user, static_cast<size_t>(batch.header.size_bytes()) + kBytesOfWait +
                                (producers_.contains(key) ? 0 : kBytesOfCall));
  if (batch.memory == nullptr) {
    return MakeError(v1::OVERLOADED,
                     "too many records wait for their transaction coordinators. These records were "
                     "not stored. Send them again");
  }
  const auto [entry, is_new] = producers_.try_emplace(key);
  entry->second.partitions.insert(batch.partition);
  entry->second.batches.push_back(std::move(batch));
  // The other batches of the same produce request arrive before this task runs.
  if (is_new) executor_.Post([this, key] { Ask(key); });
  return absl::OkStatus();
}

void TransactionVerifier::Ask(const Key& key) {
  const std::deque<Batch>& batches = producers_.at(key).batches;
  v1::VerifyTransactionRequest request;
  request.set_transactional_id(key.first);
  request.set_producer_id(key.second.value());
  request.set_producer_epoch(batches.front().header.producer_epoch.value());
  request.set_adds(batches.front().adds);
  std::set<PartitionId> named;
  size_t asked = 0;
  for (; asked < batches.size() && CanShareRequest(batches[asked], batches.front()); ++asked) {
    const PartitionId& id = batches[asked].partition;
    if (!named.insert(id).second) continue;
    v1::TransactionPartition& partition = *request.add_partitions();
    partition.set_topic_id(id.topic.ToBytes());
    partition.set_partition(id.index.value());
  }
  verify_(std::move(request),
          [this, key, asked](const Result& result) { Finish(key, asked, result); });
}

void TransactionVerifier::Finish(const Key& key, size_t asked, const Result& result) {
  if (result.ok()) {
    if (owners_.size() >= kMaxOwners) owners_.clear();
    owners_.try_emplace(key.second, key.first);
  }
  Producer& producer = producers_.at(key);
  const ProducerEpoch epoch = producer.batches.front().header.producer_epoch;
  std::set<PartitionId> verified;
  for (size_t count = 0; !producer.batches.empty(); ++count) {
    const Batch& next = producer.batches.front();
    const bool is_verified =
        next.header.producer_epoch == epoch && verified.contains(next.partition);
    if (count >= asked && !is_verified) return Ask(key);
    if (result.ok()) verified.insert(next.partition);
    const Batch batch = std::move(producer.batches.front());
    producer.batches.pop_front();
    producer.partitions.erase(producer.partitions.find(batch.partition));
    batch.done(result);
  }
  producers_.erase(key);
}

}  // namespace conclave::broker
