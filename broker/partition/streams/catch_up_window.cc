#include "broker/partition/streams/catch_up_window.h"

#include <limits>
#include <utility>

namespace conclave::broker {

void CatchUpWindow::Sent(const PartitionId& id, Offset end, size_t bytes) {
  unsynced_[id].push_back({end, bytes});
  unsynced_bytes_ += bytes;
}

void CatchUpWindow::Synced(const PartitionId& id, Offset durable) {
  const auto found = unsynced_.find(id);
  if (found == unsynced_.end()) return;
  std::deque<Part>& parts = found->second;
  while (!parts.empty() && parts.front().end <= durable) {
    unsynced_bytes_ -= parts.front().bytes;
    parts.pop_front();
  }
  if (parts.empty()) unsynced_.erase(found);
}

void CatchUpWindow::Forget(const PartitionId& id) {
  Synced(id, Offset(std::numeric_limits<int64_t>::max()));
}

std::vector<PartitionId> CatchUpWindow::TakeWaiting() {
  return HasRoom() ? std::exchange(waiting_, {}) : std::vector<PartitionId>();
}

}  // namespace conclave::broker
