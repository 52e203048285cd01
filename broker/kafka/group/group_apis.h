#ifndef CONCLAVE_BROKER_KAFKA_GROUP_GROUP_APIS_H_
#define CONCLAVE_BROKER_KAFKA_GROUP_GROUP_APIS_H_

#include "broker/kafka/exchange/api_table.h"

namespace conclave::kafka {

// Adds all APIs that the coordinators of consumer groups and share groups serve.
void AddGroupApis(ApiTable& apis);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_GROUP_GROUP_APIS_H_
