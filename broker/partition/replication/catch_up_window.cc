#include "broker/partition/replication/catch_up_window.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace conclave::broker {

void CatchUpWindow::Sent(const PartitionId& id, Offset end, size_t bytes, uint64_t appended_bytes) {
  uint64_t& matched = matched_.try_emplace(id, appended_bytes).first->second;
  const size_t free = std::min<uint64_t>(bytes, appended_bytes - matched);
  matched += free;
  unsynced_[id].push_back({end, bytes, bytes - free});
  counted_bytes_ += bytes - free;
  unsynced_bytes_ += bytes;
}

void CatchUpWindow::Synced(const PartitionId& id, Offset durable) {
  const auto found = unsynced_.find(id);
  if (found == unsynced_.end()) return;
  std::deque<Part>& parts = found->second;
  while (!parts.empty() && parts.front().end <= durable) {
    unsynced_bytes_ -= parts.front().bytes;
    counted_bytes_ -= parts.front().counted;
    parts.pop_front();
  }
  if (parts.empty()) unsynced_.erase(found);
}

void CatchUpWindow::Forget(const PartitionId& id) {
  Synced(id, Offset(std::numeric_limits<int64_t>::max()));
  matched_.erase(id);
}

std::vector<PartitionId> CatchUpWindow::TakeWaiting() {
  return HasRoom() ? std::exchange(waiting_, {}) : std::vector<PartitionId>();
}

}  // namespace conclave::broker
