#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_PRODUCE_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_PRODUCE_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/kafka/messages/produce.h"

namespace conclave::kafka {

// With acks=0, an error closes the connection, because the client has no other way to notice it.
Future<ProduceResponse> HandleProduce(ProduceRequest request, Exchange& exchange);

// Gives an idempotent producer a new id, or passes the request to HandleInitTransactions().
Future<InitProducerIdResponse> HandleInitProducerId(InitProducerIdRequest request,
                                                    Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_PRODUCE_H_
