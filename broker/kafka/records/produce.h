#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_PRODUCE_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_PRODUCE_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/kafka/messages/produce.h"

namespace conclave::kafka {

// Appends the batches of a Produce request. With acks=0, an error closes the connection, because
// the client has no other way to notice it.
Future<ProduceResponse> HandleProduce(ProduceRequest request, KafkaExchange& exchange);

// Gives an idempotent producer a new id, or passes a transactional producer's request to
// HandleInitTransactions().
Future<InitProducerIdResponse> HandleInitProducerId(InitProducerIdRequest request,
                                                    KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_PRODUCE_H_
