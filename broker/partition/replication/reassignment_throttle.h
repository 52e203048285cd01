#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_REASSIGNMENT_THROTTLE_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_REASSIGNMENT_THROTTLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Throttles the rate-limited reassignments on one replication stream, with a token bucket for each
// partition. Newly produced bytes do not count against the rate, so even a replica of a busy
// partition catches up. It has no I/O. Not thread-safe.
class ReassignmentThrottle {
 public:
  // For a throttled partition, call Allowance() again after this time.
  static constexpr Duration kInterval = Duration::Milliseconds(50);

  // Returns how many bytes may be sent now. One batch may exceed that. If the result is 0, the
  // partition waits. `appended` is the total of bytes that the leader has appended to the
  // partition.
  size_t Allowance(const PartitionId& id, double bytes_per_second, uint64_t appended,
                   MonotonicTime now);
  // Subtracts `bytes` from the partition's allowance. Does nothing for a partition without a limit.
  void Sent(const PartitionId& id, size_t bytes);
  void Forget(const PartitionId& id) { buckets_.erase(id); }

  // Marks the partition as throttled, so that TakeWaiting() returns it for a retry. Use this if
  // another limit, such as CatchUpThrottle, has throttled the partition.
  void Wait(const PartitionId& id) { waiting_.insert(id); }
  std::set<PartitionId> TakeWaiting() { return std::exchange(waiting_, {}); }

 private:
  struct Bucket {
    // The bytes that may be sent now. The value is negative after a batch that was larger than the
    // allowance.
    double bytes = 0;
    MonotonicTime filled_at;
    uint64_t appended = 0;
  };

  std::map<PartitionId, Bucket> buckets_;
  std::set<PartitionId> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_REASSIGNMENT_THROTTLE_H_
