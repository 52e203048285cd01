#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_THROTTLE_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_THROTTLE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "broker/partition/replication/catch_up_rate_controller.h"
#include "broker/partition/replication/reassignment_throttle.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Applies the broker's CatchUpRateController to the catch-up traffic of one replication stream.
// Each partition also has its own allowance: the bytes that producers append, plus
// kOwnBytesPerSecond. So even a replica of a busy partition catches up, and a small backlog does
// not wait for large ones. If a batch exceeds that allowance, only this partition has to wait. It
// has no I/O. Not thread-safe.
class CatchUpThrottle {
 public:
  static constexpr double kOwnBytesPerSecond = 4 << 10;

  // `pace` must outlive this object.
  explicit CatchUpThrottle(CatchUpRateController& pace) : pace_(pace) {}

  // Returns how many bytes may be sent now. One batch may exceed that. `appended` is the total of
  // bytes that the leader has appended to the partition.
  size_t Allowance(const PartitionId& id, uint64_t appended, MonotonicTime now) {
    return OwnAllowance(id, appended, now) + pace_.Allowance(now);
  }
  void Sent(const PartitionId& id, size_t bytes, uint64_t appended, MonotonicTime now) {
    const size_t own =
        pace_.Allowance(now) == 0 ? bytes : std::min(bytes, OwnAllowance(id, appended, now));
    own_.Sent(id, own);
    pace_.Sent(bytes - own, now);
  }
  void Forget(const PartitionId& id) { own_.Forget(id); }

 private:
  size_t OwnAllowance(const PartitionId& id, uint64_t appended, MonotonicTime now) {
    const size_t allowance = own_.Allowance(id, kOwnBytesPerSecond, appended, now);
    // Discard the list of throttled partitions, because FollowerStream keeps its own list.
    own_.TakeWaiting();
    return allowance;
  }

  CatchUpRateController& pace_;
  ReassignmentThrottle own_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_THROTTLE_H_
