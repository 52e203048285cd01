#include "broker/transaction/duplicate_producer_ids.h"

#include <algorithm>
#include <optional>

#include "common/data/record/transaction_marker.h"

namespace conclave::transaction {
namespace {

std::vector<Producer> LegacyProducersOf(const Transaction& transaction) {
  std::vector<Producer> producers;
  for (const std::optional<Producer>& each :
       {std::optional(transaction.producer), transaction.previous, transaction.marker}) {
    if (each && IsLegacyProducer(each->id)) producers.push_back(*each);
  }
  return producers;
}

// Returns true if `other` may disturb the ongoing transaction of `producer`, whose id it shares.
// Partitions ignore the batches and markers of lower epochs. But records of `other` that must not
// commit would get the same marker as those of `producer`.
bool MayDisturb(const Transaction& other, const Producer& producer) {
  if (other.IsUnfinished() && other.Outcome() != true) return true;
  // If `other` has a new id already, its last marker had the epoch after its previous one.
  const int marker_step = other.producer.id == producer.id ? 0 : 1;
  return std::ranges::any_of(LegacyProducersOf(other), [&](const Producer& used) {
    return used.id == producer.id && used.epoch.value() + marker_step >= producer.epoch.value();
  });
}

}  // namespace

DuplicateProducerIds::DuplicateProducerIds(const TransactionImage& image) {
  for (const auto& [id, transaction] : image.all()) {
    for (const Producer& producer : LegacyProducersOf(transaction)) owners_[producer.id].insert(id);
  }
  std::erase_if(owners_, [](const auto& entry) { return entry.second.size() < 2; });
  for (const auto& [producer, id] : image.unfinished()) {
    const Transaction& own = *image.Find(id);
    if (!own.IsOngoing() || !Contains(producer)) continue;
    const auto disturbs = [&](const std::string& owner) {
      const Transaction& other = *image.Find(owner);
      return &other != &own && MayDisturb(other, own.producer);
    };
    if (std::ranges::any_of(owners_.at(producer), disturbs)) unsafe_.push_back(id);
  }
}

std::vector<std::string> DuplicateProducerIds::MustAbort(const TransactionImage& image) const {
  std::vector<std::string> ids;
  for (const std::string& id : unsafe_) {
    const Transaction* transaction = image.Find(id);
    if (transaction != nullptr && transaction->IsOngoing() && Contains(transaction->producer.id))
      ids.push_back(id);
  }
  return ids;
}

}  // namespace conclave::transaction
