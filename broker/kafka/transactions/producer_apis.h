#ifndef CONCLAVE_BROKER_KAFKA_TRANSACTIONS_PRODUCER_APIS_H_
#define CONCLAVE_BROKER_KAFKA_TRANSACTIONS_PRODUCER_APIS_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/add_offsets_to_txn.h"
#include "common/data/kafka/messages/add_partitions_to_txn.h"
#include "common/data/kafka/messages/end_txn.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/kafka/messages/txn_offset_commit.h"

namespace conclave::kafka {

// The requests of a transactional producer, in both of Kafka's protocols (KIP-98, KIP-890).

// The request must have a transactional id.
Future<InitProducerIdResponse> HandleInitTransactions(InitProducerIdRequest request,
                                                      Exchange& exchange);
Future<AddPartitionsToTxnResponse> HandleAddPartitionsToTxn(AddPartitionsToTxnRequest request,
                                                            Exchange& exchange);
Future<AddOffsetsToTxnResponse> HandleAddOffsetsToTxn(AddOffsetsToTxnRequest request,
                                                      Exchange& exchange);
Future<TxnOffsetCommitResponse> HandleTxnOffsetCommit(TxnOffsetCommitRequest request,
                                                      Exchange& exchange);
Future<EndTxnResponse> HandleEndTxn(EndTxnRequest request, Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_TRANSACTIONS_PRODUCER_APIS_H_
