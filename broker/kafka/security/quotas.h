#ifndef CONCLAVE_BROKER_KAFKA_SECURITY_QUOTAS_H_
#define CONCLAVE_BROKER_KAFKA_SECURITY_QUOTAS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_client_quotas.h"
#include "common/data/kafka/messages/describe_client_quotas.h"

namespace conclave::kafka {

// These handlers describe and change client quotas (KIP-546), for producer_byte_rate and
// consumer_byte_rate of users and client ids, and for connection_creation_rate.
Future<DescribeClientQuotasResponse> HandleDescribeClientQuotas(DescribeClientQuotasRequest request,
                                                                KafkaExchange& exchange);
Future<AlterClientQuotasResponse> HandleAlterClientQuotas(AlterClientQuotasRequest request,
                                                          KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SECURITY_QUOTAS_H_
