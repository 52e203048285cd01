#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_NODES_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_NODES_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_log_dirs.h"
#include "common/data/kafka/messages/describe_quorum.h"
#include "common/data/kafka/messages/unregister_broker.h"

namespace conclave::kafka {

// Describes the data directories of this broker and the logs in them.
Future<DescribeLogDirsResponse> HandleDescribeLogDirs(DescribeLogDirsRequest request,
                                                      KafkaExchange& exchange);

// Describes the controllers as Kafka's partition __cluster_metadata-0. Raft's term is its epoch.
Future<DescribeQuorumResponse> HandleDescribeQuorum(DescribeQuorumRequest request,
                                                    KafkaExchange& exchange);

Future<UnregisterBrokerResponse> HandleUnregisterBroker(UnregisterBrokerRequest request,
                                                        KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_NODES_H_
