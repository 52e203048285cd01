#ifndef CONCLAVE_COMMON_NETWORK_TLS_CERTIFICATE_H_
#define CONCLAVE_COMMON_NETWORK_TLS_CERTIFICATE_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/network/tls/certificate_names.h"
#include "common/network/tls/private_key.h"

struct x509_st;

namespace conclave {

// An X.509 certificate. Nothing here proves that it can be trusted; see TrustStore. Copies share
// it. Thread-safe.
class Certificate {
 public:
  // Returns all certificates in `pem`. Returns INVALID_CONFIG, with `path` in the message, if there
  // is none, or if one is damaged.
  static absl::StatusOr<std::vector<Certificate>> ParseAll(std::string_view pem,
                                                           const std::string& path);
  static absl::StatusOr<std::vector<Certificate>> ReadAll(const std::string& path);

  // Takes over one reference to `certificate`.
  explicit Certificate(x509_st* certificate);

  CertificateNames names() const;
  // The subject and the issuer in the form of RFC 2253.
  std::string subject() const;
  std::string issuer() const;
  WallTime not_before() const;
  WallTime not_after() const;
  bool is_authority() const;
  // Returns the id for revocations: a hash of the certificate's signed part, as 48 hexadecimal
  // digits. The usual fingerprint also covers the signature. Anybody can turn an ECDSA signature
  // into a different valid signature, and could thus evade a revocation by fingerprint. The result
  // is empty if OpenSSL cannot encode the certificate.
  std::string Id() const;

  // Returns INVALID_CONFIG, with `path` in the message, if the certificate is not valid now.
  absl::Status CheckDates(const std::string& path) const;
  // Returns true if a client accepts the certificate for this host name or IP address.
  bool Covers(const std::string& host) const;
  bool BelongsTo(const PrivateKey& key) const;
  // Checks only the signature, and not the dates.
  bool IsSignedBy(const Certificate& authority) const;

  std::string ToPem() const;
  x509_st* native() const { return certificate_.get(); }
  bool operator==(const Certificate& other) const;

 private:
  std::shared_ptr<x509_st> certificate_;
};

std::string ToPem(const std::vector<Certificate>& certificates);

// The current time of the clock against which OpenSSL checks certificates.
WallTime CertificateClockNow();
// Returns a text such as "2027-03-01 12:00:00 UTC".
std::string CertificateTimeText(WallTime time);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_CERTIFICATE_H_
