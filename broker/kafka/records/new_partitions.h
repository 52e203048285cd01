#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_NEW_PARTITIONS_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_NEW_PARTITIONS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::kafka {

// Waits briefly until this broker serves those partitions of `request` to which the connection has
// not produced before. Later requests wait, too. The future is ready at once if there are no such
// partitions, or if other connections have found them ready.
//
// Clients learn the leader of a new topic before that broker has created the log. Without this
// wait, the first batches would be refused, the next ones stored, and the first ones stored after
// them when the client repeats them.
Future<bool> AwaitNewPartitions(const v1::ProduceRequest& request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_NEW_PARTITIONS_H_
