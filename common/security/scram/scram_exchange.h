#ifndef CONCLAVE_COMMON_SECURITY_SCRAM_SCRAM_EXCHANGE_H_
#define CONCLAVE_COMMON_SECURITY_SCRAM_SCRAM_EXCHANGE_H_

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::security {

// The server's side of one login with SCRAM (RFC 5802, section 5), without channel binding. Call
// the three methods once each, in their order. Malformed messages give AUTHENTICATION_FAILED.
class ScramExchange {
 public:
  // `server_nonce` must be random, printable and without commas.
  explicit ScramExchange(std::string server_nonce) : nonce_(std::move(server_nonce)) {}

  // Reads the client's first message, and returns the name of the user.
  absl::StatusOr<std::string> ReadFirst(std::string_view message);
  // Returns the server's first message.
  std::string Challenge(v1::ScramCredential credential);
  // Returns the server's final message; nullopt if the client has not proved the password.
  std::optional<std::string> Verify(std::string_view message) const;

  const v1::ScramCredential& credential() const { return credential_; }

 private:
  std::string nonce_;
  std::string client_nonce_;
  std::string header_;
  // The messages exchanged so far. They form the start of the AuthMessage that both sides sign.
  std::string transcript_;
  v1::ScramCredential credential_;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_SCRAM_SCRAM_EXCHANGE_H_
