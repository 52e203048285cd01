#ifndef CONCLAVE_BROKER_SERVER_HANDOVER_H_
#define CONCLAVE_BROKER_SERVER_HANDOVER_H_

#include <functional>

#include "broker/server/shards/shard_set.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::broker {

// These functions prepare the leaders of all shards for planned elections
// (docs/decisions/0062-planned-handovers.md). Call them on the executor of the node, where `done`
// runs, too.

// Prepares the partitions in the controller's request for a planned change of their leader.
void PrepareHandover(ShardSet& shards, const v1::PrepareHandoverRequest& request,
                     std::function<void(v1::PrepareHandoverResponse)> done);

// Prepares all current and future leaderships of a broker that stops. Calls `done` when they are
// ready, or with a warning after `timeout`.
void PrepareHandoverOfAll(ShardSet& shards, Duration timeout, std::function<void()> done);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_HANDOVER_H_
