#ifndef CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_WINDOW_H_
#define CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_WINDOW_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Limits how many bytes a leader sends ahead to one follower for replicas outside the ISR, before
// the follower has synced them. Such a replica may have gigabytes to copy. Without a limit, the
// follower's disk would always have a long queue, and all its replicas in the ISR would acknowledge
// slowly.
//
// The window grows by what producers append meanwhile. Otherwise a follower would never catch up if
// producers append more than one window during each of its syncs. Not thread-safe.
class CatchUpWindow {
 public:
  // The window grows to at most this many times `max_bytes`.
  static constexpr size_t kMaxGrowth = 16;

  explicit CatchUpWindow(size_t max_bytes) : max_bytes_(max_bytes) {}

  // Returns true if more records may be sent. The last message may exceed the limit.
  bool HasRoom() const {
    return counted_bytes_ < max_bytes_ && unsynced_bytes_ < kMaxGrowth * max_bytes_;
  }
  // Reports that `bytes` bytes of records, which end before offset `end`, were sent.
  // `appended_bytes` is the total that has been appended to the leader's log so far.
  void Sent(const PartitionId& id, Offset end, size_t bytes, uint64_t appended_bytes = 0);
  // Reports that the follower has synced the partition up to `durable`.
  void Synced(const PartitionId& id, Offset durable);
  // Removes the partition's bytes from the window. Call this when the fetch session of a partition
  // ends, or when a new one begins.
  void Forget(const PartitionId& id);

  // Remembers a partition that has more records to send.
  void Wait(const PartitionId& id) { waiting_.push_back(id); }
  // Returns the partitions that were passed to Wait(), if the window has room again; otherwise an
  // empty list.
  std::vector<PartitionId> TakeWaiting();

 private:
  struct Part {
    Offset end;
    size_t bytes;
    // The bytes that count against the window: `bytes` minus what producers have appended
    // meanwhile.
    size_t counted;
  };

  const size_t max_bytes_;
  size_t unsynced_bytes_ = 0;
  size_t counted_bytes_ = 0;
  // For each partition, the part of `appended_bytes` that has already been used to enlarge the
  // window.
  std::map<PartitionId, uint64_t> matched_;
  std::map<PartitionId, std::deque<Part>> unsynced_;
  std::vector<PartitionId> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICATION_CATCH_UP_WINDOW_H_
