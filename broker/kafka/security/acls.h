#ifndef CONCLAVE_BROKER_KAFKA_SECURITY_ACLS_H_
#define CONCLAVE_BROKER_KAFKA_SECURITY_ACLS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/create_acls.h"
#include "common/data/kafka/messages/delete_acls.h"
#include "common/data/kafka/messages/describe_acls.h"

namespace conclave::kafka {

Future<DescribeAclsResponse> HandleDescribeAcls(DescribeAclsRequest request,
                                                KafkaExchange& exchange);
Future<CreateAclsResponse> HandleCreateAcls(CreateAclsRequest request, KafkaExchange& exchange);
Future<DeleteAclsResponse> HandleDeleteAcls(DeleteAclsRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SECURITY_ACLS_H_
