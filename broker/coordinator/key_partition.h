#ifndef CONCLAVE_BROKER_COORDINATOR_KEY_PARTITION_H_
#define CONCLAVE_BROKER_COORDINATOR_KEY_PARTITION_H_

#include <cstdint>
#include <string_view>

namespace conclave::coordinator {

// The number of partitions of a coordinator's topic. It cannot change, because a key determines its
// partition.
inline constexpr int32_t kTopicPartitions = 50;

// Returns the same value as Java's String.hashCode(), which works on UTF-16 code units. `text` is
// UTF-8; each invalid byte counts as U+FFFD.
int32_t JavaStringHash(std::string_view text);

// Returns the partition that holds a group or a transactional id. The leader of that partition is
// its coordinator. Like Kafka, this is the absolute value of the hash modulo the number of
// partitions. INT32_MIN has no absolute value and gives partition 0.
int32_t PartitionOfKey(std::string_view key, int32_t partitions = kTopicPartitions);

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_KEY_PARTITION_H_
