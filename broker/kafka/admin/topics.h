#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_TOPICS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_TOPICS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/create_partitions.h"
#include "common/data/kafka/messages/create_topics.h"
#include "common/data/kafka/messages/delete_topics.h"

namespace conclave::kafka {

// The requests that create, extend and delete topics. The broker forwards them to the controller.
Future<CreateTopicsResponse> HandleCreateTopics(CreateTopicsRequest request,
                                                KafkaExchange& exchange);
Future<DeleteTopicsResponse> HandleDeleteTopics(DeleteTopicsRequest request,
                                                KafkaExchange& exchange);
Future<CreatePartitionsResponse> HandleCreatePartitions(CreatePartitionsRequest request,
                                                        KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_TOPICS_H_
