#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_FETCH_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_FETCH_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/fetch.h"

namespace conclave::kafka {

// Serves a long poll through the FetchSessionManager of the connection.
Future<FetchResponse> HandleFetch(FetchRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_FETCH_H_
