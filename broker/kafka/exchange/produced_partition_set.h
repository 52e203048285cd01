#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCED_PARTITION_SET_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCED_PARTITION_SET_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>

namespace conclave::kafka {

// A set of partitions that produce requests have named. The memory is limited: it keeps only
// hashes, and a limited number of them. Not thread-safe.
class ProducedPartitionSet {
 public:
  // Returns true for the first use of a partition. `topic` is a name or an id.
  bool Add(const std::string& topic, int32_t partition) {
    return hashes_.size() < kMaxPartitions && hashes_.insert(HashOf(topic, partition)).second;
  }
  bool Contains(const std::string& topic, int32_t partition) const {
    return hashes_.contains(HashOf(topic, partition));
  }
  size_t EstimatedBytes() const { return hashes_.size() * 48; }

 private:
  static constexpr size_t kMaxPartitions = 4096;

  static size_t HashOf(const std::string& topic, int32_t partition) {
    return std::hash<std::string>()(topic) + static_cast<size_t>(partition);
  }

  std::set<size_t> hashes_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_PRODUCED_PARTITION_SET_H_
