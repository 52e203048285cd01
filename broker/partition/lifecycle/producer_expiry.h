#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_PRODUCER_EXPIRY_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_PRODUCER_EXPIRY_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/partition/lifecycle/aged_offset.h"
#include "broker/partition/replica/partition_states.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Makes the replicas of one shard forget producers that are idle (KIP-854), or that exceed the
// broker's limit. A producer with an open transaction or an uncommitted batch stays. Nothing about
// ages is stored, so they begin at zero when the broker starts. See docs/decisions/0059.
//
// Not thread-safe; use it on the shard's executor.
class ProducerExpiry {
 public:
  // A partition needs the last marker of a producer to recognize a late repetition of that marker.
  // It therefore keeps a transactional producer this long, whatever the settings are.
  static constexpr Duration kLeastTransactionalAge = Duration::Seconds(300);

  struct Options {
    Duration expiration = Duration::Seconds(24 * 3600);
    // The limit for all shards together. A producer has one entry in each replica that knows it.
    int64_t max_entries = 1'000'000;
    int shards = 1;
    // The number of entries in all shards, which share this counter.
    std::shared_ptr<std::atomic<int64_t>> all_entries = std::make_shared<std::atomic<int64_t>>();
  };
  // The present entries of this shard, and those that it has removed for their age or for the
  // limit.
  struct Counters {
    int64_t entries = 0;
    uint64_t expired = 0;
    uint64_t evicted = 0;
  };

  // `partitions` must outlive this object.
  ProducerExpiry(Options options, PartitionStates& partitions)
      : options_(std::move(options)), partitions_(partitions) {}

  void SetLimits(Duration expiration, int64_t max_entries) {
    options_.expiration = expiration;
    options_.max_entries = max_entries;
  }
  // Call this every second while the shard serves. Each call does a limited amount of work.
  void Tick(MonotonicTime now);
  const Counters& counters() const { return counters_; }
  // The name of the last partition that has lost producers to the limit; empty after an hour.
  const std::string& crowded_partition() const { return crowded_partition_; }

 private:
  struct Ages {
    uint64_t incarnation = 0;
    Offset high_watermark;
    AgedOffset expired;
    AgedOffset old_markers;
  };

  // Counts the entries. Returns how many each replica may keep, so that the broker meets its limit.
  size_t EntriesPerReplica();
  Ages& AgesOf(const Replica& replica);
  // Returns the number of entries that it has examined.
  size_t Expire(Replica& replica, size_t max_entries, MonotonicTime now);

  Options options_;
  PartitionStates& partitions_;
  std::map<PartitionId, Ages> ages_;
  Counters counters_;
  std::string crowded_partition_;
  MonotonicTime crowded_until_;
  MonotonicTime next_pass_;
  // The last replica that an unfinished pass has visited.
  std::optional<PartitionId> position_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_PRODUCER_EXPIRY_H_
