#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_ELECTIONS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_ELECTIONS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/elect_leaders.h"

namespace conclave::kafka {

// Elects preferred leaders, or allows unclean elections (KIP-183, KIP-460).
Future<ElectLeadersResponse> HandleElectLeaders(ElectLeadersRequest request,
                                                KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_ELECTIONS_H_
