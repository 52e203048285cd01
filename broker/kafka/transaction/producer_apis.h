#ifndef CONCLAVE_BROKER_KAFKA_TRANSACTION_PRODUCER_APIS_H_
#define CONCLAVE_BROKER_KAFKA_TRANSACTION_PRODUCER_APIS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/add_offsets_to_txn.h"
#include "common/data/kafka/messages/add_partitions_to_txn.h"
#include "common/data/kafka/messages/end_txn.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/kafka/messages/txn_offset_commit.h"

namespace conclave::kafka {

// The requests of a transactional producer, in both of Kafka's protocols (KIP-98, KIP-890).

// Handles InitProducerId for a request that has a transactional id.
Future<InitProducerIdResponse> HandleInitTransactions(InitProducerIdRequest request,
                                                      KafkaExchange& exchange);
Future<AddPartitionsToTxnResponse> HandleAddPartitionsToTxn(AddPartitionsToTxnRequest request,
                                                            KafkaExchange& exchange);
Future<AddOffsetsToTxnResponse> HandleAddOffsetsToTxn(AddOffsetsToTxnRequest request,
                                                      KafkaExchange& exchange);
Future<TxnOffsetCommitResponse> HandleTxnOffsetCommit(TxnOffsetCommitRequest request,
                                                      KafkaExchange& exchange);
Future<EndTxnResponse> HandleEndTxn(EndTxnRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_TRANSACTION_PRODUCER_APIS_H_
