#ifndef CONCLAVE_CLIENT_BASE_TOPIC_PARTITION_H_
#define CONCLAVE_CLIENT_BASE_TOPIC_PARTITION_H_

#include <compare>
#include <ostream>
#include <string>

#include "common/base/types/ids.h"

namespace conclave::client {

// A partition, identified by the topic's name and the partition's index.
struct TopicPartition {
  std::string topic;
  PartitionIndex partition;

  friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

// Returns "topic-partition", such as "orders-3". Brokers name the directories of their logs in the
// same way.
inline std::string ToString(const TopicPartition& partition) {
  return partition.topic + "-" + std::to_string(partition.partition.value());
}

inline std::ostream& operator<<(std::ostream& out, const TopicPartition& partition) {
  return out << ToString(partition);
}

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BASE_TOPIC_PARTITION_H_
