#ifndef CONCLAVE_BROKER_KAFKA_GROUP_GROUP_ERRORS_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_GROUP_ERRORS_H_

#include "absl/status/status.h"
#include "common/data/kafka/error_code.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::kafka {

// Returns the error that Kafka's clients expect from a group coordinator. They treat the errors of
// partitions and replicas as fatal there, so these become NOT_COORDINATOR or
// COORDINATOR_NOT_AVAILABLE. The client then finds the coordinator again and retries.
ErrorCode GroupErrorOf(v1::ErrorCode code);
ErrorCode GroupErrorOf(const absl::Status& status);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_GROUP_ERRORS_H_
