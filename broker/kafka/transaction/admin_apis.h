#ifndef CONCLAVE_BROKER_KAFKA_TRANSACTION_ADMIN_APIS_H_
#define CONCLAVE_BROKER_KAFKA_TRANSACTION_ADMIN_APIS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_producers.h"
#include "common/data/kafka/messages/describe_transactions.h"
#include "common/data/kafka/messages/list_transactions.h"
#include "common/data/kafka/messages/write_txn_markers.h"

namespace conclave::kafka {

// The requests of Kafka's tool for transactions (KIP-664).

Future<ListTransactionsResponse> HandleListTransactions(ListTransactionsRequest request,
                                                        KafkaExchange& exchange);
Future<DescribeTransactionsResponse> HandleDescribeTransactions(DescribeTransactionsRequest request,
                                                                KafkaExchange& exchange);
Future<DescribeProducersResponse> HandleDescribeProducers(DescribeProducersRequest request,
                                                          KafkaExchange& exchange);
// Handles an operator's request to abort a transaction. It asks the coordinator to abort the whole
// transaction, and writes no markers itself. So an operator cannot abort a committed transaction.
// Refuses commit markers.
Future<WriteTxnMarkersResponse> HandleWriteTxnMarkers(WriteTxnMarkersRequest request,
                                                      KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_TRANSACTION_ADMIN_APIS_H_
