#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_OFFSETS_TOPIC_GROWTH_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_OFFSETS_TOPIC_GROWTH_H_

#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

struct OffsetsTopicGrowth {
  Batches batches;
  // False if a partition must wait, because it has no leader or is being reassigned.
  bool is_complete = true;
};

// Starts reassignments that give each partition of the internal topics kDefaultReplicationFactor
// replicas, as far as there are active brokers. A topic has fewer if a client has needed it
// before all brokers were registered.
OffsetsTopicGrowth GrowOffsetsTopic(const MetadataImage& image, const ReplicaReports& reports,
                                    Random& random, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_OFFSETS_TOPIC_GROWTH_H_
