#include "common/security/oidc/discovery.h"

#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/http_client/url.h"
#include "common/security/oidc/token_verifier.h"

namespace conclave::security {
namespace {

absl::Status CheckProviderAnswer(const std::string& url, const absl::StatusOr<HttpAnswer>& answer) {
  if (answer.ok() && answer->status == 200) return absl::OkStatus();
  const std::string why = answer.ok() ? absl::StrCat("the HTTP status is ", answer->status)
                                      : std::string(answer.status().message());
  return MakeError(v1::NETWORK_EXCEPTION, "cannot fetch ", url, ": ", why);
}

absl::StatusOr<std::map<std::string, std::string>> ReadProviderConfiguration(
    const std::string& issuer, const std::string& url, const absl::StatusOr<HttpAnswer>& answer) {
  RETURN_IF_ERROR(CheckProviderAnswer(url, answer));
  auto members = ParseTextMembers(answer->body);
  if (members["issuer"] != issuer) {
    return MakeError(v1::INVALID_CONFIG, url, " names the issuer \"",
                     Printable(members["issuer"].substr(0, 200)),
                     "\", but the configured issuer is \"", issuer,
                     "\"; both must be exactly the same");
  }
  constexpr size_t kMaxUrlBytes = 2048;
  for (const std::string name : {"jwks_uri", "authorization_endpoint", "token_endpoint"}) {
    const std::string& endpoint = members[name];
    // Providers of tokens for programs, such as Kubernetes, publish only their keys.
    if (endpoint.empty() && name != "jwks_uri") continue;
    const bool is_protected =
        IsHttpsUrl(endpoint) || (IsLoopbackHttpUrl(issuer) && IsLoopbackHttpUrl(endpoint));
    if (!is_protected || endpoint.size() > kMaxUrlBytes)
      return MakeError(v1::INVALID_CONFIG, name, " in ", url, " is not a URL with https");
  }
  return members;
}

}  // namespace

absl::Status CheckIssuerUrl(const std::string& issuer) {
  if ((IsHttpsUrl(issuer) || IsLoopbackHttpUrl(issuer)) && issuer.find('?') == std::string::npos)
    return absl::OkStatus();
  return MakeError(
      v1::INVALID_CONFIG, "the OIDC issuer \"", Printable(issuer),
      "\" must be a URL with https and without a query. Only a loopback address may use http");
}

HttpCall ProviderCall(std::string url) {
  return {.url = std::move(url), .timeout = Duration::Seconds(4), .max_answer_bytes = 256 << 10};
}

void DiscoverProvider(HttpClient& http, const std::string& issuer,
                      std::function<void(absl::StatusOr<ProviderDescription>)> done) {
  const std::string url =
      absl::StrCat(absl::StripSuffix(issuer, "/"), "/.well-known/openid-configuration");
  http.Send(ProviderCall(url), [&http, issuer, url, done](absl::StatusOr<HttpAnswer> answer) {
    const auto members = ReadProviderConfiguration(issuer, url, answer);
    if (!members.ok()) return done(members.status());
    http.Send(ProviderCall(members->at("jwks_uri")),
              [members, done](absl::StatusOr<HttpAnswer> keys) {
                const absl::Status fetched = CheckProviderAnswer(members->at("jwks_uri"), keys);
                if (!fetched.ok()) return done(fetched);
                done(ProviderDescription{members->at("authorization_endpoint"),
                                         members->at("token_endpoint"), std::move(keys->body)});
              });
  });
}

}  // namespace conclave::security
