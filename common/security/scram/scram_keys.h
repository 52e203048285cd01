#ifndef CONCLAVE_COMMON_SECURITY_SCRAM_SCRAM_KEYS_H_
#define CONCLAVE_COMMON_SECURITY_SCRAM_SCRAM_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "conclave/v1/security.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::security {

// The calculations of RFC 5802 and RFC 7677. Passwords are UTF-8 without SASLprep, as in Kafka.
// Every `mechanism` must be SHA-256 or SHA-512. All functions are thread-safe.

// Returns "SCRAM-SHA-256" or "SCRAM-SHA-512".
const char* MechanismName(v1::ScramMechanism mechanism);

// Hashes a password with a new random salt, for AlterUsers. This takes a few milliseconds.
v1::NewPassword HashPassword(v1::ScramMechanism mechanism, std::string_view password);
// Hashes a password with the salt that a server has sent. `iterations` must be positive.
v1::NewPassword HashWithSalt(v1::ScramMechanism mechanism, std::string_view password,
                             const std::string& salt, int32_t iterations);
// Derives the credential that the metadata stores for a hashed password.
v1::ScramCredential CredentialOf(const v1::NewPassword& password);
// Returns true if `password` matches `credential`. This takes a few milliseconds.
bool IsPasswordOf(const v1::ScramCredential& credential, std::string_view password);

std::string ScramHash(v1::ScramMechanism mechanism, std::string_view bytes);
std::string ScramHmac(v1::ScramMechanism mechanism, std::string_view key, std::string_view bytes);
// Compares secrets in a time that does not depend on their contents.
bool AreSecretsEqual(std::string_view a, std::string_view b);
// Returns bytes from a cryptographically secure generator.
std::string SecretRandomBytes(size_t count);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_SCRAM_SCRAM_KEYS_H_
