#include "broker/partition/disk/shard_barrier.h"

#include <algorithm>

namespace conclave::broker {

void ShardBarrier::Reach(int shard, uint64_t step) {
  MutexLock lock(mutex_);
  uint64_t& reached = reached_[static_cast<size_t>(shard)];
  reached = std::max(reached, step);
  const uint64_t least = std::ranges::min(reached_);
  if (least_.exchange(least) == least) return;
  lock.Unlock();
  for (const std::function<void()>& on_progress : watchers_) on_progress();
}

}  // namespace conclave::broker
