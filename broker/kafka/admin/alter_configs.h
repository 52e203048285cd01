#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_ALTER_CONFIGS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_ALTER_CONFIGS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_configs.h"
#include "common/data/kafka/messages/incremental_alter_configs.h"

namespace conclave::kafka {

// AlterConfigs and IncrementalAlterConfigs change the settings of topics, groups, brokers and the
// cluster. Like Kafka, they do not ask for a confirmation if a change deletes records. AlterConfigs
// resets the settings that it does not name.
Future<AlterConfigsResponse> HandleAlterConfigs(AlterConfigsRequest request,
                                                KafkaExchange& exchange);
Future<IncrementalAlterConfigsResponse> HandleIncrementalAlterConfigs(
    IncrementalAlterConfigsRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_ALTER_CONFIGS_H_
