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

  // Sets the authorities, also for PeerCertificate::is_valid of earlier results. It must be called
  // before Identify().
  void SetMaterial(std::shared_ptr<const TlsMaterial> material);

  // See TlsFiles::Identify().
  std::shared_ptr<const PeerCertificate> Identify(std::string_view pem,
                                                  std::string_view intermediates_pem);

 private:
  struct Authorities;
  class Validity;
  std::shared_ptr<const PeerCertificate> Verify(const std::string& chain_pem) const;

  // The results share it, because they may outlive this object.
  const std::shared_ptr<Authorities> authorities_;
  Mutex mutex_;
  uint64_t cached_version_ ABSL_GUARDED_BY(mutex_) = 0;
  // The key is only the client's own certificate. A resumed session has no intermediate ones.
  std::map<std::string, std::shared_ptr<const PeerCertificate>, std::less<>> verified_
      ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_PEER_VERIFIER_H_
