#ifndef CONCLAVE_CLIENT_PRODUCER_PARTITIONER_H_
#define CONCLAVE_CLIENT_PRODUCER_PARTITIONER_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/ids.h"

namespace conclave::client {

// Returns the partition for a key, like Kafka's Java client: (murmur2(key) & 0x7fffffff) mod
// partitions. Partitions without a leader count, too. `partitions` must be greater than 0.
PartitionIndex PartitionForKey(std::string_view key, int32_t partitions);

// Distributes records without a key over the partitions of a topic (KIP-794). It uses one partition
// for about a batch of bytes, and then chooses another one at random. Not thread-safe.
class StickyPartitioner {
 public:
  // `bytes`: the number of bytes after which another partition is chosen.
  StickyPartitioner(const Random& random, size_t bytes) : random_(random), bytes_(bytes) {}

  // Returns the partition for a record of `record_bytes` bytes. `available` contains the partitions
  // that have a leader, or all partitions if none has one; it must not be empty. If the current
  // partition is not in it, another one is chosen.
  PartitionIndex Choose(const std::vector<PartitionIndex>& available, size_t record_bytes);

  // The current partition; -1 before the first call of Choose(). While it is available and full()
  // returns false, Choose() would return it again. Callers that know this can call Stay() instead,
  // which is cheaper.
  PartitionIndex current() const { return current_; }
  bool full() const { return used_ >= bytes_; }
  PartitionIndex Stay(size_t record_bytes) {
    used_ += record_bytes;
    return current_;
  }

 private:
  Random random_;
  const size_t bytes_;
  PartitionIndex current_{-1};
  size_t used_ = 0;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PARTITIONER_H_
