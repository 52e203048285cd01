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

#include "broker/partition/lifecycle/offset_age_tracker.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Makes the replicas of one shard forget producers that are idle (KIP-854), or that exceed the
// broker's limit. A producer with an open transaction or an uncommitted batch stays. Nothing about
// ages is stored, so they begin at zero when the broker starts. See docs/decisions/0059.
//
// Not thread-safe; use it on the shard's executor.
class ProducerExpiry {
 public:
  // The minimum time for which a partition remembers a transactional producer, whatever the
  // settings are. The partition needs this state to detect a late duplicate of a transaction
  // marker.
  static constexpr Duration kLeastTransactionalAge = Duration::Seconds(300);

  struct Options {
    Duration expiration = Duration::Seconds(24 * 3600);
    // The maximum number of producer state entries of all shards together. A producer has one entry
    // in each replica that knows it.
    int64_t max_entries = 1'000'000;
    int shards = 1;
    // The number of producer state entries in all shards, which share this counter.
    std::shared_ptr<std::atomic<int64_t>> all_entries = std::make_shared<std::atomic<int64_t>>();
  };
  // Counts this shard's entries of producer state.
  struct Counters {
    int64_t entries = 0;
    // The number of entries that were removed because their producers were idle.
    uint64_t expired = 0;
    // The number of entries that were removed because the broker exceeded `max_entries`.
    uint64_t evicted = 0;
  };

  // `partitions` must outlive this object.
  ProducerExpiry(Options options, LocalPartitionRegistry& partitions)
      : options_(std::move(options)), partitions_(partitions) {}

  void SetLimits(Duration expiration, int64_t max_entries) {
    options_.expiration = expiration;
    options_.max_entries = max_entries;
  }
  // Removes idle and excess producers. Call this every second while the shard serves. Each call
  // does a limited amount of work.
  void Tick(MonotonicTime now);
  const Counters& counters() const { return counters_; }
  // The name of the last partition that has evicted producers because of `max_entries`; empty after
  // an hour.
  const std::string& crowded_partition() const { return crowded_partition_; }

 private:
  struct Ages {
    uint64_t incarnation = 0;
    Offset high_watermark;
    OffsetAgeTracker expired;
    OffsetAgeTracker old_markers;
  };

  // Counts the producer state entries. Returns how many entries each replica may keep, so that the
  // broker meets its limit.
  size_t EntriesPerReplica();
  Ages& AgesOf(const Replica& replica);
  // Removes idle and excess producers of the replica. Returns the number of entries examined.
  size_t Expire(Replica& replica, size_t max_entries, MonotonicTime now);

  Options options_;
  LocalPartitionRegistry& partitions_;
  std::map<PartitionId, Ages> ages_;
  Counters counters_;
  std::string crowded_partition_;
  MonotonicTime crowded_until_;
  MonotonicTime next_pass_;
  // The partition after which the next Tick() continues its scan for idle producers.
  std::optional<PartitionId> position_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_PRODUCER_EXPIRY_H_
