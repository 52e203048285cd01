#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_KAFKA_THROTTLE_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_KAFKA_THROTTLE_H_

#include <cstdint>

#include "common/data/metadata/image.h"

namespace conclave::controller {

// Kafka's reassignment tool stores a rate for each broker and a list of throttled replicas for each
// topic before it starts its moves (KIP-73). A move takes its limit from them when it starts, so
// the limit ends with the move even if nobody removes the settings.

// Returns the lowest rate of the leader and of the new replicas that the topic lists as throttled,
// in bytes per second. Returns 0 if there is none.
uint64_t KafkaThrottleOf(const MetadataImage& image, const PartitionId& id,
                         const Partition& moving);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_KAFKA_THROTTLE_H_
