#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_DIRECTORY_MOVES_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_DIRECTORY_MOVES_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_replica_log_dirs.h"

namespace conclave::kafka {

// Moves replicas of this broker to other data directories (KIP-113). A partition gets
// REPLICA_NOT_AVAILABLE if it has no replica here, or if another move must end first. Kafka's
// reassignment tool repeats the request after that error.
Future<AlterReplicaLogDirsResponse> HandleAlterReplicaLogDirs(AlterReplicaLogDirsRequest request,
                                                              KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_DIRECTORY_MOVES_H_
