#ifndef CONCLAVE_BROKER_PARTITION_DISK_SHARD_BARRIER_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SHARD_BARRIER_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/executor/mutex.h"

namespace conclave::broker {

// Lets the shards of one data directory wait for each other without blocking. Each shard counts the
// steps that it has finished. Thread-safe.
class ShardBarrier {
 public:
  explicit ShardBarrier(int shards) : reached_(static_cast<size_t>(shards)) {}

  // `on_progress` is called on any thread when all shards have reached another step. Call this
  // before the first call of Reach().
  void Watch(std::function<void()> on_progress) { watchers_.push_back(std::move(on_progress)); }

  // Reports that `shard` has finished `step`. Does nothing if the shard has reached this step or a
  // later one before.
  void Reach(int shard, uint64_t step);
  bool HaveAllReached(uint64_t step) const { return least_ >= step; }

 private:
  std::vector<std::function<void()>> watchers_;
  std::atomic<uint64_t> least_ = 0;
  Mutex mutex_;
  std::vector<uint64_t> reached_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SHARD_BARRIER_H_
