#ifndef CONCLAVE_COMMON_SECURITY_OIDC_DISCOVERY_H_
#define CONCLAVE_COMMON_SECURITY_OIDC_DISCOVERY_H_

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "common/network/http_client/http_client.h"

namespace conclave::security {

// The data that an OIDC provider publishes.
struct ProviderDescription {
  // Both endpoints are empty if the provider has no logins for browsers.
  std::string authorization_endpoint;
  std::string token_endpoint;
  // The text of the JSON Web Key Set. It is not checked yet.
  std::string key_set;
};

// Returns INVALID_CONFIG unless `issuer` is a URL with https, or with http on loopback.
absl::Status CheckIssuerUrl(const std::string& issuer);

// Returns a GET request with the limits for the time and the size of a provider's answer.
HttpCall ProviderCall(std::string url);

// Fetches the provider's configuration (OpenID Connect Discovery 1.0), and then its keys. `issuer`
// must have passed CheckIssuerUrl(). `done` may be called on any thread.
void DiscoverProvider(HttpClient& http, const std::string& issuer,
                      std::function<void(absl::StatusOr<ProviderDescription>)> done);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_OIDC_DISCOVERY_H_
