#ifndef CONCLAVE_COMMON_DATA_CONFIG_REPLICATION_FACTOR_H_
#define CONCLAVE_COMMON_DATA_CONFIG_REPLICATION_FACTOR_H_

#include <cstdint>

namespace conclave {

// The number of replicas of a new partition if the request does not specify it. If fewer brokers
// are registered, the partition gets a replica on each of them. Brokers that are down count, too.
inline constexpr int32_t kDefaultReplicationFactor = 3;

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_REPLICATION_FACTOR_H_
