#ifndef CONCLAVE_BROKER_PARTITION_STREAMS_PACED_COPIES_H_
#define CONCLAVE_BROKER_PARTITION_STREAMS_PACED_COPIES_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "broker/partition/streams/copy_pace.h"
#include "broker/partition/streams/copy_throttle.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Applies the broker's CopyPace to the copies of one replication stream. Each partition also has an
// allowance of its own: its new records, and a few bytes a second. So a copy catches up however
// busy its partition is, and a small copy does not wait for large ones. If a batch exceeds that
// allowance, only this partition has to wait. It has no I/O. Not thread-safe.
class PacedCopies {
 public:
  static constexpr double kOwnBytesPerSecond = 4 << 10;

  // `pace` must outlive this object.
  explicit PacedCopies(CopyPace& pace) : pace_(pace) {}

  // Returns how many bytes may be sent now. One batch may exceed that. `appended` is the leader's
  // Replica::appended_bytes().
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
    // The stream keeps its own list of the partitions that wait.
    own_.TakeWaiting();
    return allowance;
  }

  CopyPace& pace_;
  CopyThrottle own_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_STREAMS_PACED_COPIES_H_
