#include "tools/console/server/single_sign_on.h"

#include <future>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/http_client/url.h"
#include "common/security/oidc/token_verifier.h"

namespace conclave::tools::console {
namespace {

constexpr size_t kMaxSignOnResultBytes = 16 << 10;

absl::Status SignOnRefused(const std::string& why) {
  return MakeError(v1::AUTHENTICATION_FAILED, why,
                   ". Log in again; if that fails too, tell the operator of the console");
}

// Calls start(done), and returns the argument of `done`.
template <class Value, class Start>
absl::StatusOr<Value> AwaitProvider(Start start) {
  const auto promise = std::make_shared<std::promise<absl::StatusOr<Value>>>();
  auto result = promise->get_future();
  start([promise](absl::StatusOr<Value> value) { promise->set_value(std::move(value)); });
  return result.get();
}

}  // namespace

absl::StatusOr<security::ProviderDescription> SingleSignOn::Discover() {
  ASSIGN_OR_RETURN(auto provider, AwaitProvider<security::ProviderDescription>([&](auto done) {
                     security::DiscoverProvider(*http_, options_.issuer, done);
                   }));
  if (!provider.authorization_endpoint.empty() && !provider.token_endpoint.empty()) return provider;
  return MakeError(v1::INVALID_CONFIG, "the OIDC provider ", options_.issuer,
                   " has no logins for browsers; check --oidc-issuer");
}

absl::StatusOr<security::ProviderDescription> SingleSignOn::DiscoverCached() {
  const MutexLock lock(mutex_);
  if (!provider_expires_at_ || clock_.Now() >= *provider_expires_at_) {
    provider_ = Discover();
    provider_expires_at_ = clock_.Now() + Duration::Seconds(provider_.ok() ? 60 : 2);
  }
  return provider_;
}

absl::StatusOr<v1::console::SignOnStart> SingleSignOn::Begin(const std::string& redirect_uri) {
  ASSIGN_OR_RETURN(const auto provider, DiscoverCached());
  const SignOnAttempts::Attempt attempt = attempts_.Begin();
  const std::string query =
      EncodeForm({{"response_type", "code"},
                  {"client_id", options_.client_id},
                  {"redirect_uri", redirect_uri},
                  {"scope", options_.scopes.empty() ? "openid" : "openid " + options_.scopes},
                  {"resource", options_.resource},
                  {"state", attempt.state},
                  {"nonce", attempt.nonce},
                  {"code_challenge", attempt.code_challenge},
                  {"code_challenge_method", "S256"}});
  const std::string& endpoint = provider.authorization_endpoint;
  v1::console::SignOnStart start;
  start.set_url(absl::StrCat(endpoint, endpoint.find('?') == std::string::npos ? "?" : "&", query));
  start.set_attempt(attempt.secret);
  return start;
}

absl::StatusOr<SingleSignOn::User> SingleSignOn::Finish(const v1::console::SignOnResult& result,
                                                        const std::string& redirect_uri) {
  if (result.ByteSizeLong() > kMaxSignOnResultBytes)
    return SignOnRefused("the answer of the OIDC provider has more than 16 KiB");
  ASSIGN_OR_RETURN(const auto attempt, attempts_.Resume(result.attempt(), result.state()));
  // Only providers that follow RFC 9207 send this parameter.
  if (!result.iss().empty() && result.iss() != options_.issuer)
    return SignOnRefused("the answer comes from another issuer than " + options_.issuer);
  if (result.code().empty())
    return SignOnRefused("the OIDC provider has refused the login: " +
                         Printable(result.error().substr(0, 100)));
  const Fields form = {{"grant_type", "authorization_code"},
                       {"code", result.code()},
                       {"redirect_uri", redirect_uri},
                       {"resource", options_.resource},
                       {"code_verifier", attempt.code_verifier}};
  ASSIGN_OR_RETURN(Fields tokens, RequestTokens(form));
  ASSIGN_OR_RETURN(Fields claims, VerifyIdToken(tokens["id_token"], attempt.nonce));
  User user{claims["sub"], "", tokens[options_.uses_id_token ? "id_token" : "access_token"]};
  for (const char* claim : {"preferred_username", "email", "sub"}) {
    if (user.display_name.empty()) user.display_name = claims[claim];
  }
  return user;
}

absl::StatusOr<SingleSignOn::Fields> SingleSignOn::RequestTokens(Fields form) {
  ASSIGN_OR_RETURN(const auto provider, DiscoverCached());
  HttpCall call = security::ProviderCall(provider.token_endpoint);
  call.method = "POST";
  call.headers["content-type"] = "application/x-www-form-urlencoded";
  if (options_.client_secret.empty()) {
    form["client_id"] = options_.client_id;
  } else {
    call.headers["authorization"] =
        "Basic " + absl::Base64Escape(PercentEncode(options_.client_id) + ":" +
                                      PercentEncode(options_.client_secret));
  }
  call.body = Buffer(EncodeForm(form));
  ASSIGN_OR_RETURN(const HttpAnswer answer, AwaitProvider<HttpAnswer>([&](auto done) {
                     http_->Send(std::move(call), done);
                   }));
  Fields fields = security::ParseTextMembers(answer.body);
  if (answer.status == 200) return fields;
  return SignOnRefused(absl::StrCat("the OIDC provider has issued no token: HTTP status ",
                                    answer.status, " ", Printable(fields["error"].substr(0, 100))));
}

absl::StatusOr<SingleSignOn::Fields> SingleSignOn::VerifyIdToken(const std::string& token,
                                                                 const std::string& nonce) {
  // Only real users get here, so each login can afford to fetch the current keys.
  ASSIGN_OR_RETURN(const auto provider, Discover());
  security::TokenVerifier verifier(
      {.issuer = options_.issuer, .audience = options_.client_id, .keys_file = ""});
  if (const absl::Status usable = verifier.SetKeys(provider.key_set); !usable.ok())
    return SignOnRefused(absl::StrCat("the console cannot use the key set of the OIDC provider: ",
                                      usable.message()));
  ASSIGN_OR_RETURN(auto verified, verifier.Verify(token, clock_.WallNow()));
  Fields& claims = verified.texts;
  if (claims["nonce"] != nonce) return SignOnRefused("the ID token has the nonce of another login");
  if (claims.contains("azp") && claims["azp"] != options_.client_id)
    return SignOnRefused("the ID token was issued to another client");
  return claims;
}

}  // namespace conclave::tools::console
