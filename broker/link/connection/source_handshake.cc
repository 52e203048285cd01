#include "broker/link/connection/source_handshake.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/api_versions.h"
#include "common/data/kafka/messages/sasl_authenticate.h"
#include "common/data/kafka/messages/sasl_handshake.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::link {
namespace {

constexpr size_t kMaxQuotedBytes = 200;
constexpr size_t kNonceBytes = 24;
// This limit keeps the number of nanoseconds from overflowing.
constexpr int64_t kMaxSessionMs = int64_t{365} * 24 * 3600 * 1000;

absl::Status LoginRefusal(const kafka::SaslAuthenticateResponse& response,
                          const v1::LinkLogin& login) {
  std::string reason = response.error_message.value_or("");
  // A broker's plugin may repeat what the client has sent.
  if (reason.empty() || reason.find(login.password()) != reason.npos) {
    reason = kafka::ErrorName(response.error_code);
  }
  return MakeError(v1::AUTHENTICATION_FAILED, "it has refused the login with ",
                   login.sasl_mechanism(), " (", reason.substr(0, kMaxQuotedBytes),
                   "); check the user, the password and sasl.mechanism");
}

}  // namespace

template <class Request>
Buffer SourceHandshake::Write(const Request& request) {
  return kafka::WriteRequest(
      {.api_version = version_, .correlation_id = ++correlation_id_, .client_id = kLinkClientId},
      request);
}

template <class Response>
absl::StatusOr<Response> SourceHandshake::Read(const Buffer& frame) const {
  Response response;
  int32_t id = 0;
  if (kafka::ReadResponse(frame, version_, id, response).ok() && id == correlation_id_) {
    return response;
  }
  return MakeError(v1::NETWORK_EXCEPTION, "its response to ", kafka::ApiName(Response::kKey),
                   " is malformed; check that the port is a Kafka listener");
}

// Every broker has version 0, so the request needs no second attempt.
Buffer SourceHandshake::Start() { return Write(kafka::ApiVersionsRequest()); }

absl::StatusOr<Buffer> SourceHandshake::Continue(const Buffer& frame) {
  if (step_ == Step::kVersions) return OnVersions(frame);
  return step_ == Step::kMechanism ? OnMechanism(frame) : OnAuthentication(frame);
}

absl::StatusOr<int16_t> SourceHandshake::ChooseVersion(kafka::ApiKey key, int16_t min,
                                                       int16_t max) const {
  if (const auto found = versions_.find(static_cast<int16_t>(key)); found != versions_.end()) {
    const auto [lowest, highest] = found->second;
    if (std::max(min, lowest) <= std::min(max, highest)) return std::min(max, highest);
  }
  return MakeError(v1::UNSUPPORTED_VERSION, "it has no version of ", kafka::ApiName(key), " from ",
                   min, " to ", max, "; a source must be a broker of Kafka 2.8 or later");
}

absl::StatusOr<Buffer> SourceHandshake::OnVersions(const Buffer& frame) {
  ASSIGN_OR_RETURN(const auto response, Read<kafka::ApiVersionsResponse>(frame));
  if (response.error_code != kafka::ErrorCode::kNone) {
    return MakeError(v1::NETWORK_EXCEPTION, "it has answered ApiVersions with ",
                     kafka::ErrorName(response.error_code));
  }
  for (const auto& api : response.api_keys) {
    versions_[api.api_key] = {api.min_version, api.max_version};
  }
  if (login_.sasl_mechanism().empty()) {
    step_ = Step::kComplete;
    return Buffer();
  }
  step_ = Step::kMechanism;
  ASSIGN_OR_RETURN(version_, ChooseVersion(kafka::ApiKey::kSaslHandshake, 1, 1));
  kafka::SaslHandshakeRequest request;
  request.mechanism = login_.sasl_mechanism();
  return Write(request);
}

absl::StatusOr<Buffer> SourceHandshake::OnMechanism(const Buffer& frame) {
  ASSIGN_OR_RETURN(const auto response, Read<kafka::SaslHandshakeResponse>(frame));
  if (response.error_code != kafka::ErrorCode::kNone) {
    return MakeError(
        v1::AUTHENTICATION_FAILED,
        response.mechanisms.empty()
            ? "its listener does not use SASL; set security.protocol to PLAINTEXT or SSL"
            : absl::StrCat("it does not offer ", login_.sasl_mechanism(),
                           "; set sasl.mechanism to one of ",
                           absl::StrJoin(response.mechanisms, ", ").substr(0, kMaxQuotedBytes)));
  }
  step_ = Step::kAuthentication;
  ASSIGN_OR_RETURN(version_, ChooseVersion(kafka::ApiKey::kSaslAuthenticate, 0, 2));
  if (login_.sasl_mechanism() == "PLAIN") {
    return Authenticate('\0' + login_.user() + '\0' + login_.password());
  }
  scram_.emplace(login_.sasl_mechanism() == "SCRAM-SHA-512" ? v1::SCRAM_MECHANISM_SHA_512
                                                            : v1::SCRAM_MECHANISM_SHA_256,
                 login_.user(), absl::BytesToHexString(security::SecretRandomBytes(kNonceBytes)));
  return Authenticate(scram_->FirstMessage());
}

absl::StatusOr<Buffer> SourceHandshake::OnAuthentication(const Buffer& frame) {
  ASSIGN_OR_RETURN(const auto response, Read<kafka::SaslAuthenticateResponse>(frame));
  if (response.error_code != kafka::ErrorCode::kNone) return LoginRefusal(response, login_);
  if (scram_ && !scram_->has_proved()) {
    ASSIGN_OR_RETURN(std::string proof, scram_->Prove(response.auth_bytes, login_.password()));
    return Authenticate(std::move(proof));
  }
  if (scram_ && !scram_->Verify(response.auth_bytes)) {
    return MakeError(v1::AUTHENTICATION_FAILED,
                     "its SCRAM signature is wrong; check that the address belongs to the source");
  }
  if (response.session_lifetime_ms > 0) {
    session_lifetime_ =
        Duration::Milliseconds(std::min(response.session_lifetime_ms, kMaxSessionMs));
  }
  step_ = Step::kComplete;
  return Buffer();
}

Buffer SourceHandshake::Authenticate(std::string bytes) {
  kafka::SaslAuthenticateRequest request;
  request.auth_bytes = std::move(bytes);
  return Write(request);
}

}  // namespace conclave::link
