#include "tests/simulation/raft/sim_disk.h"

#include <glog/logging.h>

namespace conclave::raft::sim {

WriteTicket SimDisk::Complete(size_t count) {
  CHECK(count > 0 && count <= queue_.size());
  WriteTicket newest;
  for (; count > 0; --count) {
    Apply(queue_.front());
    newest = queue_.front().ticket;
    queue_.pop_front();
  }
  return newest;
}

size_t SimDisk::Crash(Random& random) {
  const size_t kept = queue_.empty() ? 0 : random.Below(queue_.size() + 1);
  if (kept > 0) Complete(kept);
  const size_t lost = queue_.size();
  // The driver saves the snapshots of several writes before it stores the first of these writes.
  for (const Write& write : queue_) {
    if (write.snapshot && random.Chance(0.5)) SaveSnapshot(*write.snapshot);
  }
  queue_.clear();
  return lost;
}

void SimDisk::SaveSnapshot(const Snapshot& snapshot) {
  snapshots_[snapshot.index()] = snapshot;
  if (snapshots_.size() > 2) snapshots_.erase(snapshots_.begin());
  durable_.snapshot = snapshots_.rbegin()->second;
  if (CoversRemovedEntries()) is_damaged_ = false;
}

bool SimDisk::DamageSnapshot() {
  if (!durable_.snapshot) return false;
  snapshots_.erase(durable_.snapshot->index());
  durable_.snapshot.reset();
  if (!snapshots_.empty()) durable_.snapshot = snapshots_.rbegin()->second;
  is_damaged_ = !CoversRemovedEntries();
  return true;
}

bool SimDisk::CoversRemovedEntries() const {
  return durable_.removed.last.index <=
         (durable_.snapshot ? durable_.snapshot->index() : LogIndex());
}

bool SimDisk::Holds(LogPosition position) const {
  if (position.index <= durable_.removed.last.index) return true;
  const uint64_t place = position.index - durable_.removed.last.index - 1;
  return place < durable_.entries.size() && durable_.entries[place].term == position.term;
}

void SimDisk::Apply(const Write& write) {
  if (write.snapshot) SaveSnapshot(*write.snapshot);
  durable_.Apply(write);
  if (forget_votes_) durable_.hard_state.vote.reset();
}

}  // namespace conclave::raft::sim
