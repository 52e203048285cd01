#ifndef CONCLAVE_COMMON_NETWORK_TLS_TRUST_STORE_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TRUST_STORE_H_

#include <memory>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/network/tls/certificate.h"

struct x509_store_st;

namespace conclave {

// A set of authorities against which certificates are verified. Thread-safe.
class TrustStore {
 public:
  enum class Purpose { kClient, kServer };

  TrustStore() : TrustStore(std::vector<Certificate>()) {}
  explicit TrustStore(const std::vector<Certificate>& authorities);

  // Verifies the first certificate of `chain`; the others are intermediate authorities. Returns the
  // earliest expiry time in the verified chain. The error is INVALID_CONFIG with OpenSSL's reason.
  absl::StatusOr<WallTime> Verify(const std::vector<Certificate>& chain, Purpose purpose) const;

  x509_store_st* native() const { return store_.get(); }

 private:
  std::shared_ptr<x509_store_st> store_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TRUST_STORE_H_
