#ifndef CONCLAVE_COMMON_NETWORK_TLS_HANDSHAKE_FAILURE_H_
#define CONCLAVE_COMMON_NETWORK_TLS_HANDSHAKE_FAILURE_H_

#include <string>
#include <string_view>

namespace conclave {

// Counts a failed TLS handshake, and logs at most one warning a second with advice for OpenSSL's
// `reason`. `peer` is an address, or empty if it is not known. Thread-safe.
void ReportHandshakeFailure(const std::string& peer, std::string_view reason);

// Returns what an operator can do about OpenSSL's `reason`; empty if nothing is known.
std::string_view HandshakeAdvice(std::string_view reason);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_HANDSHAKE_FAILURE_H_
