#ifndef CONCLAVE_BROKER_KAFKA_TRANSACTION_TRANSACTION_ERRORS_H_
#define CONCLAVE_BROKER_KAFKA_TRANSACTION_TRANSACTION_ERRORS_H_

#include <cstdint>

#include "common/data/kafka/api_key.h"
#include "common/data/kafka/error_code.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::kafka {

// Returns the error that Kafka's producers expect for a request of a transaction, in this version.
// They treat codes that the version does not know as fatal (KAFKA-15459). An unknown outcome always
// becomes an error after which they retry.
ErrorCode TransactionErrorOf(v1::ErrorCode code, ApiKey key, int16_t version);

// Returns true if the request belongs to Kafka's second transaction protocol (KIP-890).
bool HasNewEpochs(ApiKey key, int16_t version);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_TRANSACTION_TRANSACTION_ERRORS_H_
