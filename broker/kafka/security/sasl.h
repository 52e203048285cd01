#ifndef CONCLAVE_BROKER_KAFKA_SECURITY_SASL_H_
#define CONCLAVE_BROKER_KAFKA_SECURITY_SASL_H_

#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/executor/future.h"
#include "common/data/kafka/messages/sasl_authenticate.h"
#include "common/data/kafka/messages/sasl_handshake.h"

namespace conclave::kafka {

// Handles logins with SCRAM-SHA-256, SCRAM-SHA-512, PLAIN (RFC 4616) and OAUTHBEARER (RFC 7628).
// All need TLS, except on listeners that allow SASL_PLAINTEXT. A client may log in again on the
// same connection, as the same user (KIP-368). After a temporary error, the broker closes the
// connection without a response, because clients do not retry after an error response.
Future<SaslHandshakeResponse> HandleSaslHandshake(SaslHandshakeRequest request,
                                                  KafkaExchange& exchange);
Future<SaslAuthenticateResponse> HandleSaslAuthenticate(SaslAuthenticateRequest request,
                                                        KafkaExchange& exchange);

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_SECURITY_SASL_H_
