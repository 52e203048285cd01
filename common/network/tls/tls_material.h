#ifndef CONCLAVE_COMMON_NETWORK_TLS_TLS_MATERIAL_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TLS_MATERIAL_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/tls_paths.h"
#include "common/network/tls/trust_store.h"

struct ssl_ctx_st;

namespace conclave {

// The bytes of the files in TlsPaths at one moment.
struct TlsTexts {
  static absl::StatusOr<TlsTexts> Read(const TlsPaths& paths);
  friend bool operator==(const TlsTexts&, const TlsTexts&) = default;

  std::string ca;
  std::string cert;
  std::string key;
  std::string client_ca;
};

// The parsed and checked contents of the files in TlsPaths. It never changes.
struct TlsMaterial {
  // Returns INVALID_CONFIG if a file is damaged, if the key does not belong to the certificate, or
  // if the certificate is not valid now.
  static absl::StatusOr<std::shared_ptr<const TlsMaterial>> Parse(const TlsTexts& texts,
                                                                  const TlsPaths& paths);

  // The certificates of `ca_file`, `client_ca_file` and `cert_file`. Each list is empty if its file
  // is not given.
  std::vector<Certificate> authorities;
  std::vector<Certificate> client_authorities;
  std::vector<Certificate> chain;
  std::string key_pem;
  TrustStore cluster_trust;
  // Trusts both `authorities` and `client_authorities`.
  TrustStore user_trust;
  // The settings for TlsSession; nullptr without a certificate.
  std::shared_ptr<ssl_ctx_st> server_context;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TLS_MATERIAL_H_
