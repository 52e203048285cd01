#ifndef CONCLAVE_BROKER_KAFKA_SERVED_APIS_H_
#define CONCLAVE_BROKER_KAFKA_SERVED_APIS_H_

#include "broker/kafka/exchange/api_table.h"

namespace conclave::kafka {

// Returns the handlers of all APIs that a broker serves.
ApiTable ServedApis();

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SERVED_APIS_H_
