#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_NODES_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_NODES_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_log_dirs.h"
#include "common/data/kafka/messages/describe_quorum.h"
#include "common/data/kafka/messages/unregister_broker.h"

namespace conclave::kafka {

// Describes the data directory of this broker and the logs in it.
Future<DescribeLogDirsResponse> HandleDescribeLogDirs(DescribeLogDirsRequest request,
                                                      Exchange& exchange);

// Describes the controllers as Kafka's partition __cluster_metadata-0. Raft's term is its epoch.
Future<DescribeQuorumResponse> HandleDescribeQuorum(DescribeQuorumRequest request,
                                                    Exchange& exchange);

Future<UnregisterBrokerResponse> HandleUnregisterBroker(UnregisterBrokerRequest request,
                                                        Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_NODES_H_
