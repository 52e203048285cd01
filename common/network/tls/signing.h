#ifndef CONCLAVE_COMMON_NETWORK_TLS_SIGNING_H_
#define CONCLAVE_COMMON_NETWORK_TLS_SIGNING_H_

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/certificate_names.h"
#include "common/network/tls/private_key.h"

namespace conclave {

// Creates a certificate for `key`, which `issuer_key` signs. `issuer` is nullptr if the certificate
// signs itself. The names decide what it may be used for: an authority signs certificates, a node
// is a server and a client, a web server is only a server, and all others are only clients. The
// certificate is valid from one hour ago, because clocks differ. Returns INVALID_REQUEST for a name
// that a certificate cannot have.
absl::StatusOr<Certificate> SignCertificate(const CertificateNames& names, const PrivateKey& key,
                                            WallTime not_after, const Certificate* issuer,
                                            const PrivateKey& issuer_key);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_SIGNING_H_
