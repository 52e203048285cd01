#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_METADATA_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_METADATA_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_cluster.h"
#include "common/data/kafka/messages/describe_topic_partitions.h"
#include "common/data/kafka/messages/metadata.h"

namespace conclave::kafka {

// Metadata and DescribeCluster name this broker as the controller, because it forwards
// administrative requests. They list only brokers that have a listener with the name of the
// client's listener.
Future<MetadataResponse> HandleMetadata(MetadataRequest request, KafkaExchange& exchange);
Future<DescribeClusterResponse> HandleDescribeCluster(DescribeClusterRequest request,
                                                      KafkaExchange& exchange);

// Returns the topics of Metadata in pages, sorted by name (KIP-966). The ELR is always empty.
Future<DescribeTopicPartitionsResponse> HandleDescribeTopicPartitions(
    DescribeTopicPartitionsRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_METADATA_H_
