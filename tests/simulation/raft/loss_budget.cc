#include "tests/simulation/raft/loss_budget.h"

#include <algorithm>

namespace conclave::raft::sim {

void LossBudget::OnCommitted(const Entry& entry) {
  if (entry.kind != EntryKind::kVoters) return;
  sets_.erase(sets_.begin(), sets_.lower_bound(entry.position()));
}

bool LossBudget::MayLose(const ReplicaKey& replica) const {
  return std::ranges::all_of(sets_, [&](const auto& set) { return Survives(set.second, replica); });
}

bool LossBudget::Survives(const VoterSet& voters, const ReplicaKey& lost) const {
  const auto intact = std::ranges::count_if(nodes_, [&](const SimNode& node) {
    return node.key() != lost && voters.Contains(node.key()) &&
           !node.disk.durable().hard_state.joining && node.disk.CoversRemovedEntries();
  });
  return 2 * static_cast<size_t>(intact) > voters.size();
}

}  // namespace conclave::raft::sim
