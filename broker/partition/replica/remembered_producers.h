#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REMEMBERED_PRODUCERS_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REMEMBERED_PRODUCERS_H_

#include "broker/log/derived/producer_state.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::broker {

// Converts the state of idempotent producers. A leader sends it to a follower that starts with an
// empty log.
v1::RememberedProducers ProducersToProto(const log::ProducerState::Producers& producers);
log::ProducerState::Producers ProducersFromProto(const v1::RememberedProducers& producers);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REMEMBERED_PRODUCERS_H_
