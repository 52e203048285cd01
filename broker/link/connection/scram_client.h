#ifndef CONCLAVE_BROKER_LINK_CONNECTION_SCRAM_CLIENT_H_
#define CONCLAVE_BROKER_LINK_CONNECTION_SCRAM_CLIENT_H_

#include <string>

#include "absl/status/statusor.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::link {

// The client's side of one login with SCRAM (RFC 5802, section 5), without channel binding. Call
// the three methods once each, in their order.
class ScramClient {
 public:
  // `nonce` must be random, printable and without commas.
  ScramClient(v1::ScramMechanism mechanism, const std::string& user, std::string nonce);

  std::string FirstMessage() const { return "n,," + bare_first_message_; }
  // Returns the client-final message that answers `challenge`, the server-first message, or
  // AUTHENTICATION_FAILED. This takes a few milliseconds.
  absl::StatusOr<std::string> Prove(const std::string& challenge, const std::string& password);
  // Returns true if the server's final message proves that it knows the user's keys.
  bool Verify(const std::string& message) const;

  bool has_proved() const { return !server_signature_.empty(); }

 private:
  const v1::ScramMechanism mechanism_;
  const std::string nonce_;
  const std::string bare_first_message_;
  std::string server_signature_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_CONNECTION_SCRAM_CLIENT_H_
