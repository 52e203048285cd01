#include "broker/link/connection/login_check.h"

#include <string>
#include <string_view>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/private_key.h"

namespace conclave::link {
namespace {

// The authorities of an operating system take about 200 KiB.
constexpr size_t kMaxLoginBytes = 512 << 10;
constexpr size_t kMaxCredentialBytes = 16 << 10;

absl::Status InvalidLogin(std::string_view problem) {
  return MakeError(v1::INVALID_CONFIG, "the login for the source ", std::string(problem));
}

absl::Status CheckSasl(const v1::LinkLogin& login) {
  const std::string& mechanism = login.sasl_mechanism();
  if (mechanism.empty()) {
    if (login.user().empty() && login.password().empty()) return absl::OkStatus();
    return InvalidLogin("has a user or a password, but no mechanism; set sasl.mechanism");
  }
  if (mechanism != "PLAIN" && mechanism != "SCRAM-SHA-256" && mechanism != "SCRAM-SHA-512") {
    return InvalidLogin(
        "has a SASL mechanism that links do not support; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, "
        "or a certificate");
  }
  for (const std::string* text : {&login.user(), &login.password()}) {
    if (text->empty() || text->size() > kMaxCredentialBytes || text->find('\0') != text->npos) {
      return InvalidLogin("needs a user and a password, each of at most 16 KiB without zero bytes");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckOwnCertificate(const v1::LinkLogin& login) {
  if (login.certificate().empty() != login.private_key().empty()) {
    return InvalidLogin("needs both a certificate and its key, or neither");
  }
  if (login.certificate().empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::vector<Certificate> chain,
                   Certificate::ParseAll(login.certificate(), "the key store of the link"));
  ASSIGN_OR_RETURN(const PrivateKey key,
                   PrivateKey::Parse(login.private_key(), "the key store of the link"));
  if (chain.front().BelongsTo(key)) return absl::OkStatus();
  return InvalidLogin("has a key that does not belong to its first certificate");
}

}  // namespace

absl::Status CheckLogin(const v1::LinkLogin& login) {
  if (login.ByteSizeLong() > kMaxLoginBytes) {
    return InvalidLogin("is larger than 512 KiB; remove the authorities that it does not need");
  }
  RETURN_IF_ERROR(CheckSasl(login));
  if (!login.uses_tls() && !(login.authorities().empty() && login.certificate().empty())) {
    return InvalidLogin("has certificates, but no TLS; set security.protocol to SSL or SASL_SSL");
  }
  if (!login.authorities().empty()) {
    RETURN_IF_ERROR(
        Certificate::ParseAll(login.authorities(), "the trust store of the link").status());
  }
  return CheckOwnCertificate(login);
}

}  // namespace conclave::link
