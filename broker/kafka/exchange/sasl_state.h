#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_SASL_STATE_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_SASL_STATE_H_

#include <memory>
#include <string>

namespace conclave::security {
class ScramExchange;
}

namespace conclave::kafka {

// How far the login of one connection with SASL has come. The handlers in broker/kafka/security
// change it, and the connection obeys it.
struct SaslState {
  bool is_encrypted = false;
  // The mechanism of the login that is in progress; empty if there is none.
  std::string mechanism = {};
  // The messages of that login are bare tokens, because the handshake had version 0.
  bool has_bare_tokens = false;
  // Between the two messages of SCRAM: its state, and the name of the user.
  std::shared_ptr<security::ScramExchange> scram = nullptr;
  std::string user = {};
  // The principal of the last successful login with SASL. Later ones must have the same (KIP-368).
  std::string principal = {};
  // The connection is closed after the response.
  bool has_failed = false;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_SASL_STATE_H_
