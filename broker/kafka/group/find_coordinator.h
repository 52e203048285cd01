#ifndef CONCLAVE_BROKER_KAFKA_GROUP_FIND_COORDINATOR_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_FIND_COORDINATOR_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/find_coordinator.h"

namespace conclave::kafka {

// Finds the coordinators of groups and of transactional ids.
Future<FindCoordinatorResponse> HandleFindCoordinator(FindCoordinatorRequest request,
                                                      KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_FIND_COORDINATOR_H_
