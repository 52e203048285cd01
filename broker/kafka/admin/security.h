#ifndef CONCLAVE_BROKER_KAFKA_ADMIN_SECURITY_H_
#define CONCLAVE_BROKER_KAFKA_ADMIN_SECURITY_H_

#include "broker/kafka/exchange/exchange.h"
#include "broker/kafka/exchange/future.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"

namespace conclave::kafka {

// Conclave has neither users nor permissions yet. These handlers answer like a Kafka broker that
// has no authorizer, on a listener without SASL.
Future<DescribeAclsResponse> HandleDescribeAcls(DescribeAclsRequest request, Exchange& exchange);
Future<CreateAclsResponse> HandleCreateAcls(CreateAclsRequest request, Exchange& exchange);
Future<DeleteAclsResponse> HandleDeleteAcls(DeleteAclsRequest request, Exchange& exchange);
Future<SaslHandshakeResponse> HandleSaslHandshake(SaslHandshakeRequest request, Exchange& exchange);
Future<SaslAuthenticateResponse> HandleSaslAuthenticate(SaslAuthenticateRequest request,
                                                        Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_ADMIN_SECURITY_H_
