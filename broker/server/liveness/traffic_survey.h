#ifndef CONCLAVE_BROKER_SERVER_LIVENESS_TRAFFIC_SURVEY_H_
#define CONCLAVE_BROKER_SERVER_LIVENESS_TRAFFIC_SURVEY_H_

#include <functional>

#include "broker/server/liveness/liveness_witness.h"
#include "broker/server/shards/shard_set.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// Asks all shards what their replication streams have received from `leader`. Call it on the
// executor of the node, where `done` runs, too.
void MeasureTraffic(ShardSet& shards, BrokerId leader,
                    std::function<void(LivenessWitness::Traffic)> done);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LIVENESS_TRAFFIC_SURVEY_H_
