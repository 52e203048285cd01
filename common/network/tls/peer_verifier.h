#ifndef CONCLAVE_COMMON_NETWORK_TLS_PEER_VERIFIER_H_
#define CONCLAVE_COMMON_NETWORK_TLS_PEER_VERIFIER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/network/tls/tls_material.h"
#include "common/network/transport/peer_proof.h"

namespace conclave {

// Verifies the certificates of clients, and remembers the results. Thread-safe.
class PeerVerifier {
 public:
  PeerVerifier();

  // Sets the trusted CAs. The change also affects the validity of certificates that were verified
  // earlier. It must be called before Identify().
  void SetMaterial(std::shared_ptr<const TlsMaterial> material);

  // Verifies a client's certificate chain, and returns the client's identity; see
  // TlsFiles::Identify().
  std::shared_ptr<const PeerCertificate> Identify(std::string_view pem,
                                                  std::string_view intermediates_pem);

 private:
  struct Authorities;
  class Validity;
  std::shared_ptr<const PeerCertificate> Verify(const std::string& chain_pem) const;

  // The results of Identify() share ownership of the authorities, because they may outlive this
  // verifier.
  const std::shared_ptr<Authorities> authorities_;
  Mutex mutex_;
  uint64_t cached_version_ ABSL_GUARDED_BY(mutex_) = 0;
  // Caches verified certificates. The map key omits the intermediate certificates, because a
  // resumed TLS session does not provide them.
  std::map<std::string, std::shared_ptr<const PeerCertificate>, std::less<>> verified_
      ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_PEER_VERIFIER_H_
