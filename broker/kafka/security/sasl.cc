#include "broker/kafka/security/sasl.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/metadata/acl.h"
#include "common/security/access/authenticator.h"
#include "common/security/scram/scram_exchange.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::kafka {
namespace {

using security::Authenticator;
using LoginResult = absl::StatusOr<Login>;

constexpr char kPlain[] = "PLAIN";
constexpr char kBearer[] = "OAUTHBEARER";
constexpr size_t kMaxSaslBytes = 32 << 10;

absl::Status MalformedSasl(const char* mechanism, KafkaExchange& exchange) {
  return exchange.environment().authenticator->Refuse(
      MakeError(v1::AUTHENTICATION_FAILED, "the message of ", mechanism,
                " is malformed, or asks to act as another user"),
      mechanism, exchange.context());
}

Future<LoginResult> LogInPlain(const std::string& message, KafkaExchange& exchange) {
  const Future<LoginResult>::Promise promise;
  const std::vector<std::string> parts = absl::StrSplit(message, absl::ByChar('\0'));
  if (parts.size() != 3 || (!parts[0].empty() && parts[0] != parts[1])) {
    promise.Set(MalformedSasl(kPlain, exchange));
  } else {
    exchange.environment().authenticator->FromPassword(
        parts[1], parts[2], kPlain, exchange.context(), exchange.environment().executor,
        [promise](LoginResult login) { promise.Set(std::move(login)); });
  }
  return promise.future();
}

// The message is "n,a=USER," or "n,,", and then pairs that each start with the byte 1.
LoginResult LogInBearer(const std::string& message, KafkaExchange& exchange) {
  const std::vector<std::string> parts = absl::StrSplit(message, '\x01');
  const auto pair = std::ranges::find_if(parts, [](const std::string& part) {
    return absl::StartsWithIgnoreCase(part, "auth=Bearer ");
  });
  if (pair == parts.end() || !parts[0].starts_with("n,")) return MalformedSasl(kBearer, exchange);
  LoginResult login = exchange.environment().authenticator->FromToken(
      pair->substr(pair->rfind(' ') + 1), kBearer, exchange.context());
  if (!login.ok() || parts[0] == "n,," ||
      parts[0] == "n,a=" + login->principal.substr(kUserPrefix.size()) + ",")
    return login;
  return MalformedSasl(kBearer, exchange);
}

// Checks the client's proof, which is its second message.
Future<LoginResult> FinishScram(const std::string& message, KafkaExchange& exchange,
                                std::string& reply) {
  // The copy keeps another request on this connection from changing the attempt during its delay.
  const SaslState sasl = exchange.connection().sasl;
  Authenticator& authenticator = *exchange.environment().authenticator;
  const absl::StatusOr<Duration> delay =
      authenticator.BeginScram(sasl.user, *sasl.scram, exchange.context());
  if (!delay.ok()) co_return delay.status();
  if (*delay > Duration()) co_await exchange.Pause(*delay);
  co_return authenticator.FromScram(sasl.user, *sasl.scram, message, exchange.context(), reply);
}

// Answers the client's first message. Returns nullopt unless the login has failed already.
std::optional<LoginResult> StartScram(const std::string& message, KafkaExchange& exchange,
                                      std::string& reply) {
  SaslState& sasl = exchange.connection().sasl;
  Authenticator& authenticator = *exchange.environment().authenticator;

  const v1::ScramMechanism mechanism =
      sasl.mechanism.ends_with("512") ? v1::SCRAM_MECHANISM_SHA_512 : v1::SCRAM_MECHANISM_SHA_256;
  sasl.scram = std::make_shared<security::ScramExchange>(
      absl::BytesToHexString(security::SecretRandomBytes(16)));
  const absl::StatusOr<std::string> user = sasl.scram->ReadFirst(message);
  if (!user.ok())
    return authenticator.Refuse(user.status(), security::MechanismName(mechanism),
                                exchange.context());
  sasl.user = *user;
  const auto credential = authenticator.ScramCredentialOf(*user, mechanism);
  if (!credential.ok()) return credential.status();
  reply = sasl.scram->Challenge(*credential);
  return std::nullopt;
}

// Returns zero if the login does not end by itself.
Duration LifetimeOf(const Login& login, const Environment& broker) {
  if (login.proof != Login::Proof::kToken) return broker.max_login;
  const int64_t left_ms =
      login.token_expiry.unix_millis() - broker.executor.clock().WallNow().unix_millis();
  const Duration left = Duration::Milliseconds(std::clamp<int64_t>(left_ms, 1, INT32_MAX));
  return broker.max_login > Duration() ? std::min(left, broker.max_login) : left;
}

void FinishLogin(LoginResult login, KafkaExchange& exchange, SaslAuthenticateResponse& response) {
  ConnectionState& connection = exchange.connection();
  const std::string before = connection.sasl.principal;
  if (login.ok() && !before.empty() && login->principal != before) {
    login = MakeError(v1::AUTHENTICATION_FAILED, "a connection cannot change its user");
  }
  connection.sasl = {.is_encrypted = connection.sasl.is_encrypted,
                     .principal = login.ok() ? login->principal : before,
                     .has_failed = !login.ok()};
  if (!login.ok()) {
    if (IsRetriable(login.status())) return exchange.CloseConnection(login.status());
    response.auth_bytes.clear();
    response.error_code = exchange.Report(ErrorCode::kSaslAuthenticationFailed);
    response.error_message = absl::StrCat("Authentication failed: ", login.status().message());
    return;
  }
  const Duration lifetime = LifetimeOf(*login, exchange.environment());
  response.session_lifetime_ms = lifetime.milliseconds();
  const MonotonicTime now = exchange.environment().executor.clock().Now();
  connection.access.SetLogin(*std::move(login),
                             lifetime > Duration() ? now + lifetime : MonotonicTime::Never());
  // The fetch session still uses the previous login, so it must end.
  connection.fetches.Cancel();
}

}  // namespace

Future<SaslHandshakeResponse> HandleSaslHandshake(SaslHandshakeRequest request,
                                                  KafkaExchange& exchange) {
  SaslHandshakeResponse response;
  SaslState& sasl = exchange.connection().sasl;
  const Environment& broker = exchange.environment();
  // The response has no field for a message.
  const std::string client = "the client at " + exchange.context().peer;
  const bool needs_tls = !broker.sasl_plaintext_listeners.contains(exchange.context().listener);
  if (broker.authenticator == nullptr || (needs_tls && !sasl.is_encrypted)) {
    broker.warn(client + " wants to log in with SASL without TLS. Set security.protocol=" +
                (broker.authenticator == nullptr
                     ? "PLAINTEXT in the client, or tls.dir on the broker"
                     : "SASL_SSL in the client, or sasl.plaintext.listeners on the broker"));
    response.error_code = exchange.Report(ErrorCode::kIllegalSaslState);
    co_return response;
  }
  response.mechanisms = {"SCRAM-SHA-256", "SCRAM-SHA-512", kPlain};
  if (broker.authenticator->accepts_tokens()) response.mechanisms.push_back(kBearer);
  if (std::ranges::count(response.mechanisms, request.mechanism) == 0) {
    broker.warn(absl::StrCat(client, " asks for the SASL mechanism \"",
                             Printable(request.mechanism.substr(0, 40)),
                             "\". Set sasl.mechanism=SCRAM-SHA-512 in the client; OAUTHBEARER "
                             "needs oidc.issuer on the broker"));
    response.error_code = exchange.Report(ErrorCode::kUnsupportedSaslMechanism);
    co_return response;
  }
  sasl.mechanism = request.mechanism;
  sasl.has_bare_tokens = exchange.version() == 0;
  co_return response;
}

Future<SaslAuthenticateResponse> HandleSaslAuthenticate(SaslAuthenticateRequest request,
                                                        KafkaExchange& exchange) {
  SaslAuthenticateResponse response;
  response.error_message = std::nullopt;
  const std::string mechanism = exchange.connection().sasl.mechanism;
  if (mechanism.empty()) {
    response.error_code = exchange.Report(ErrorCode::kIllegalSaslState);
    response.error_message = "a login must start with a successful SaslHandshake";
    co_return response;
  }
  std::optional<LoginResult> login;
  if (request.auth_bytes.size() > kMaxSaslBytes) {
    login = MalformedSasl("SASL", exchange);
  } else if (mechanism == kPlain) {
    auto checking = LogInPlain(request.auth_bytes, exchange);
    login = co_await checking;
  } else if (mechanism == kBearer) {
    login = LogInBearer(request.auth_bytes, exchange);
  } else if (exchange.connection().sasl.scram != nullptr) {
    auto checking = FinishScram(request.auth_bytes, exchange, response.auth_bytes);
    login = co_await checking;
  } else {
    login = StartScram(request.auth_bytes, exchange, response.auth_bytes);
  }
  if (login) FinishLogin(*std::move(login), exchange, response);
  co_return response;
}

}  // namespace conclave::kafka
