#include "broker/partition/replica_deadlines.h"

#include <algorithm>

namespace conclave::broker {

void ReplicaDeadlines::Add(const PartitionId& id, MonotonicTime deadline) {
  if (deadline == MonotonicTime::Never()) return;
  if (const MonotonicTime* known = by_id_.Find(id)) {
    if (*known <= deadline) return;
    by_time_.erase({*known, id});
  }
  by_id_[id] = deadline;
  by_time_.emplace(deadline, id);
}

std::vector<PartitionId> ReplicaDeadlines::TakeDue(MonotonicTime now) {
  std::vector<PartitionId> due;
  while (Earliest() <= now) {
    due.push_back(by_time_.extract(by_time_.begin()).value().second);
    by_id_.Erase(due.back());
  }
  std::ranges::sort(due);
  return due;
}

MonotonicTime ReplicaDeadlines::Earliest() const {
  return by_time_.empty() ? MonotonicTime::Never() : by_time_.begin()->first;
}

}  // namespace conclave::broker
