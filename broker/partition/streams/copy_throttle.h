#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_COPY_THROTTLE_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_COPY_THROTTLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Paces the copies of limited moves on one replication stream, with a token bucket for each
// partition. New records of producers come on top of the rate, so a copy catches up however busy
// its partition is. It has no I/O. Not thread-safe.
class CopyThrottle {
 public:
  // Partitions that wait should ask again after this time.
  static constexpr Duration kInterval = Duration::Milliseconds(50);

  // Returns how many bytes may be sent now. One batch may exceed that. If the result is 0, the
  // partition waits. `appended` is the leader's Replica::appended_bytes().
  size_t Allowance(const PartitionId& id, double bytes_per_second, uint64_t appended,
                   MonotonicTime now);
  // Does nothing for a partition without a limit.
  void Sent(const PartitionId& id, size_t bytes);
  void Forget(const PartitionId& id) { buckets_.erase(id); }

  // Adds a partition to the waiting ones although a different limit has stopped it.
  void Wait(const PartitionId& id) { waiting_.insert(id); }
  std::set<PartitionId> TakeWaiting() { return std::exchange(waiting_, {}); }

 private:
  struct Bucket {
    // Negative after a batch that was larger than the allowance.
    double bytes = 0;
    MonotonicTime filled_at;
    uint64_t appended = 0;
  };

  std::map<PartitionId, Bucket> buckets_;
  std::set<PartitionId> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_COPY_THROTTLE_H_
