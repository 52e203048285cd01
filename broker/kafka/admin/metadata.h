#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_METADATA_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_METADATA_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_cluster.h"
#include "common/data/kafka/messages/describe_topic_partitions.h"
#include "common/data/kafka/messages/metadata.h"

namespace conclave::kafka {

// Both name this broker as the controller, because it forwards administrative requests. They list
// only brokers that have a listener with the name of the client's listener.
Future<MetadataResponse> HandleMetadata(MetadataRequest request, Exchange& exchange);
Future<DescribeClusterResponse> HandleDescribeCluster(DescribeClusterRequest request,
                                                      Exchange& exchange);

// Returns the topics of Metadata in pages, sorted by name (KIP-966). The ELR is always empty.
Future<DescribeTopicPartitionsResponse> HandleDescribeTopicPartitions(
    DescribeTopicPartitionsRequest request, Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_METADATA_H_
