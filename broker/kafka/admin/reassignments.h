#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_REASSIGNMENTS_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_REASSIGNMENTS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_partition_reassignments.h"
#include "common/data/kafka/messages/list_partition_reassignments.h"

namespace conclave::kafka {

// Start, cancel and list moves of partitions to other brokers (KIP-455).
Future<AlterPartitionReassignmentsResponse> HandleAlterPartitionReassignments(
    AlterPartitionReassignmentsRequest request, KafkaExchange& exchange);
Future<ListPartitionReassignmentsResponse> HandleListPartitionReassignments(
    ListPartitionReassignmentsRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_REASSIGNMENTS_H_
