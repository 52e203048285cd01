#include "tests/simulation/cluster/kafka/partition_lease.h"

#include "absl/strings/str_cat.h"

namespace conclave::cluster_sim {

PartitionLease::Changes PartitionLease::Adopt(const std::set<int32_t>& assigned) {
  Changes changes;
  for (const auto& [index, number] : GroupLedger::Owned(owned_)) {
    if (assigned.contains(index)) continue;
    owned_.erase(index);
    if (owners_[index].owner == this) owners_[index].owner = nullptr;
    ++changes.revoked;
  }
  for (const int32_t index : assigned) {
    Ownership& ownership = owners_[index];
    if (ownership.owner == this) continue;
    if (ownership.owner != nullptr && client_.Now() < ownership.owner->safe_until_) {
      client_.cluster().Break(absl::StrCat(client_.host().name(), " got partition ", index,
                                           ", which another Kafka member still owns"));
      break;
    }
    ownership.owner = this;
    owned_[index] = ++ownership.number;
    ++changes.added;
  }
  return changes;
}

}  // namespace conclave::cluster_sim
