#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_ERRORS_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_ERRORS_H_

#include "common/data/kafka/error_code.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::kafka {

// Returns the error of Kafka that has the same meaning, or that makes clients do the right thing.
ErrorCode ToKafka(v1::ErrorCode code);

// Returns Kafka's error code for a request to the leader of a partition. Kafka's clients accept
// fewer errors there. NOT_LEADER_OR_FOLLOWER makes them refresh their metadata and try again.
ErrorCode ToKafkaAtLeader(v1::ErrorCode code);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_ERRORS_H_
