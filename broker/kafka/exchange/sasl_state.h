#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_SASL_STATE_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_SASL_STATE_H_

#include <memory>
#include <string>

namespace conclave::security {
class ScramExchange;
}

namespace conclave::kafka {

// The progress of the SASL login of one connection. The handlers in broker/kafka/security change
// this state. The connection reads it to decide which requests it accepts.
struct SaslState {
  bool is_encrypted = false;
  // The mechanism of the login that is in progress; empty if there is none.
  std::string mechanism = {};
  // True if the messages of the login in progress have no request header, because the handshake had
  // version 0.
  bool has_bare_tokens = false;
  // The state of a SCRAM login between the client's first and final message.
  std::shared_ptr<security::ScramExchange> scram = nullptr;
  // The user name of the SCRAM login in progress.
  std::string user = {};
  // The principal of the last successful SASL login. A later login must have the same principal
  // (KIP-368).
  std::string principal = {};
  // True if the login has failed. The broker then closes the connection after the response.
  bool has_failed = false;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_SASL_STATE_H_
