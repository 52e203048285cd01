#ifndef CONCLAVE_BROKER_KAFKA_SECURITY_QUOTAS_H_
#define CONCLAVE_BROKER_KAFKA_SECURITY_QUOTAS_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_client_quotas.h"
#include "common/data/kafka/messages/describe_client_quotas.h"

namespace conclave::kafka {

// The requests of KIP-546, for producer_byte_rate and consumer_byte_rate of users and client ids.
Future<DescribeClientQuotasResponse> HandleDescribeClientQuotas(DescribeClientQuotasRequest request,
                                                                Exchange& exchange);
Future<AlterClientQuotasResponse> HandleAlterClientQuotas(AlterClientQuotasRequest request,
                                                          Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SECURITY_QUOTAS_H_
