#ifndef CONCLAVE_BROKER_KAFKA_SECURITY_USERS_H_
#define CONCLAVE_BROKER_KAFKA_SECURITY_USERS_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/alter_user_scram_credentials.h"
#include "common/data/kafka/messages/describe_user_scram_credentials.h"

namespace conclave::kafka {

// These handlers describe and change the SCRAM credentials of users (KIP-554).
Future<DescribeUserScramCredentialsResponse> HandleDescribeUserScramCredentials(
    DescribeUserScramCredentialsRequest request, KafkaExchange& exchange);
Future<AlterUserScramCredentialsResponse> HandleAlterUserScramCredentials(
    AlterUserScramCredentialsRequest request, KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SECURITY_USERS_H_
