#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_SINGLE_SIGN_ON_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_SINGLE_SIGN_ON_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/executor/mutex.h"
#include "common/network/http_client/http_client.h"
#include "common/security/oidc/discovery.h"
#include "conclave/console/console.pb.h"
#include "tools/console/server/sign_on_attempts.h"

namespace conclave::tools::console {

struct SignOnOptions {
  // The URL of the OIDC provider. Empty: the console has no single sign-on.
  std::string issuer = {};
  std::string client_id = {};
  // The OAuth client secret. Empty: the console is a public OAuth client, which has no secret.
  std::string client_secret = {};
  // The CA certificates for verifying the provider. Empty: the system's trust store.
  std::string ca_file = {};
  // The scopes besides "openid", separated by spaces.
  std::string scopes = "profile";
  // The resource for which the console requests the access token (RFC 8707). It may be empty.
  std::string resource = {};
  // True if the cluster gets the ID token instead of the access token.
  bool uses_id_token = false;
};

// Gets a user's token from the OIDC provider, with the authorization code flow and PKCE.
// Thread-safe. The methods wait for the provider.
class SingleSignOn {
 public:
  struct User {
    // The token's `sub` (subject) claim, which the user cannot choose.
    std::string id;
    std::string display_name;
    // The token that the console sends to the cluster. The cluster validates it.
    std::string token;
  };

  // The issuer must have passed CheckIssuerUrl(). `clock` must outlive this object.
  SingleSignOn(SignOnOptions options, std::unique_ptr<HttpClient> http, const Clock& clock)
      : options_(std::move(options)), http_(std::move(http)), clock_(clock), attempts_(clock) {}

  // Starts a login at the OIDC provider. `redirect_uri` is the page of the console to which the
  // provider sends the browser back.
  absl::StatusOr<v1::console::SignOnStart> Begin(const std::string& redirect_uri);
  // Completes a login by exchanging the authorization code for the user's token. Returns
  // AUTHENTICATION_FAILED if the login is refused, and other errors if the provider fails.
  absl::StatusOr<User> Finish(const v1::console::SignOnResult& result,
                              const std::string& redirect_uri);

 private:
  using Fields = std::map<std::string, std::string>;

  absl::StatusOr<security::ProviderDescription> Discover();
  // Caches the result of Discover(), so that unauthenticated clients cannot flood the OIDC provider
  // by starting logins.
  absl::StatusOr<security::ProviderDescription> DiscoverCached();
  absl::StatusOr<Fields> RequestTokens(Fields form);
  // Validates an OIDC ID token, and returns its claims.
  absl::StatusOr<Fields> VerifyIdToken(const std::string& token, const std::string& nonce);

  const SignOnOptions options_;
  const std::unique_ptr<HttpClient> http_;
  const Clock& clock_;
  const SignOnAttempts attempts_;
  Mutex mutex_;
  absl::StatusOr<security::ProviderDescription> provider_ ABSL_GUARDED_BY(mutex_);
  std::optional<MonotonicTime> provider_expires_at_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_SINGLE_SIGN_ON_H_
