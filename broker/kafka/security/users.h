#ifndef CONCLAVE_BROKER_KAFKA_SECURITY_USERS_H_
#define CONCLAVE_BROKER_KAFKA_SECURITY_USERS_H_

#include "broker/kafka/exchange/exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_user_scram_credentials.h"
#include "common/data/kafka/messages/describe_user_scram_credentials.h"

namespace conclave::kafka {

// The requests of KIP-554.
Future<DescribeUserScramCredentialsResponse> HandleDescribeUserScramCredentials(
    DescribeUserScramCredentialsRequest request, Exchange& exchange);
Future<AlterUserScramCredentialsResponse> HandleAlterUserScramCredentials(
    AlterUserScramCredentialsRequest request, Exchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SECURITY_USERS_H_
