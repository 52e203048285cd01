#include "broker/partition/replica/local_partition_registry.h"

#include <algorithm>
#include <utility>

namespace conclave::broker {

Replica* LocalPartitionRegistry::FindReplica(const PartitionId& id) {
  Replica* const* found = by_id_.Find(id);
  return found == nullptr ? nullptr : *found;
}

const Replica* LocalPartitionRegistry::FindReplica(const PartitionId& id) const {
  Replica* const* found = by_id_.Find(id);
  return found == nullptr ? nullptr : *found;
}

void LocalPartitionRegistry::Set(const PartitionId& id, State state, bool is_troubled) {
  Erase(id);
  states_.emplace(id, std::move(state));
  if (is_troubled) troubled_.insert(id);
}

Replica& LocalPartitionRegistry::SetReplica(std::unique_ptr<Replica> replica) {
  Replica* const raw = replica.get();
  const PartitionId id = raw->id();
  Set(id, std::move(replica), raw->damage().has_value());
  replicas_[id] = raw;
  by_id_[id] = raw;
  return *raw;
}

void LocalPartitionRegistry::SetDamaged(DamagedLog damaged) {
  const PartitionId id{damaged.identity.topic_id, damaged.identity.partition};
  Set(id, std::move(damaged), /*is_troubled=*/true);
}

void LocalPartitionRegistry::SetCreating(const PartitionId& id) {
  if (FindCreation(id) == nullptr) Set(id, LogCreation(), /*is_troubled=*/false);
}

void LocalPartitionRegistry::SetCreationFailed(const PartitionId& id, absl::Status error) {
  Set(id, LogCreation{std::move(error)}, /*is_troubled=*/true);
}

void LocalPartitionRegistry::Erase(const PartitionId& id) {
  by_id_.Erase(id);
  replicas_.erase(id);
  troubled_.erase(id);
  states_.erase(id);
}

std::vector<PartitionId> LocalPartitionRegistry::Troubled() const {
  std::vector<PartitionId> ids;
  for (const PartitionId& id : troubled_) {
    const Replica* replica = FindReplica(id);
    if (replica == nullptr || replica->damage()) ids.push_back(id);
  }
  return ids;
}

bool LocalPartitionRegistry::HasDamagedLogs() const {
  return std::any_of(troubled_.begin(), troubled_.end(),
                     [this](const PartitionId& id) { return FindDamagedLog(id) != nullptr; });
}

std::vector<PartitionId> LocalPartitionRegistry::PartitionsOf(TopicId topic) const {
  std::vector<PartitionId> ids;
  for (auto it = states_.lower_bound({topic, PartitionIndex(0)});
       it != states_.end() && it->first.topic == topic; ++it) {
    ids.push_back(it->first);
  }
  return ids;
}

std::vector<PartitionId> LocalPartitionRegistry::Ids() const {
  std::vector<PartitionId> ids;
  for (const auto& [id, state] : states_) ids.push_back(id);
  return ids;
}

Replica* LocalPartitionRegistry::NextReplica(const PartitionId& after) {
  const auto next = replicas_.upper_bound(after);
  return next == replicas_.end() ? nullptr : next->second;
}

std::vector<std::unique_ptr<Replica>> LocalPartitionRegistry::TakeReplicas() {
  std::vector<std::unique_ptr<Replica>> replicas;
  by_id_.Clear();
  for (const auto& [id, replica] : std::exchange(replicas_, {})) {
    replicas.push_back(std::get<std::unique_ptr<Replica>>(std::move(states_.at(id))));
    troubled_.erase(id);
    states_.erase(id);
  }
  return replicas;
}

}  // namespace conclave::broker
