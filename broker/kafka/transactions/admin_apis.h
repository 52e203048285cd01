#ifndef CONCLAVE_BROKER_KAFKA_TRANSACTIONS_ADMIN_APIS_H_
#define CONCLAVE_BROKER_KAFKA_TRANSACTIONS_ADMIN_APIS_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_producers.h"
#include "common/data/kafka/messages/describe_transactions.h"
#include "common/data/kafka/messages/list_transactions.h"
#include "common/data/kafka/messages/write_txn_markers.h"

namespace conclave::kafka {

// The requests of Kafka's tool for transactions (KIP-664).

Future<ListTransactionsResponse> HandleListTransactions(ListTransactionsRequest request,
                                                        Exchange& exchange);
Future<DescribeTransactionsResponse> HandleDescribeTransactions(DescribeTransactionsRequest request,
                                                                Exchange& exchange);
Future<DescribeProducersResponse> HandleDescribeProducers(DescribeProducersRequest request,
                                                          Exchange& exchange);
// Asks the coordinator to abort the whole transaction, so that no abort overrules a commit. Refuses
// markers for a commit.
Future<WriteTxnMarkersResponse> HandleWriteTxnMarkers(WriteTxnMarkersRequest request,
                                                      Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_TRANSACTIONS_ADMIN_APIS_H_
