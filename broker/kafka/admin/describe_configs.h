#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_DESCRIBE_CONFIGS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_DESCRIBE_CONFIGS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/describe_configs.h"
#include "common/data/kafka/messages/list_config_resources.h"

namespace conclave::kafka {

// Describes the settings of topics, of groups, of the cluster, and of this broker.
Future<DescribeConfigsResponse> HandleDescribeConfigs(DescribeConfigsRequest request,
                                                      KafkaExchange& exchange);

// Lists the resources that have settings: topics, brokers and groups (KIP-1142).
Future<ListConfigResourcesResponse> HandleListConfigResources(ListConfigResourcesRequest request,
                                                              KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_DESCRIBE_CONFIGS_H_
