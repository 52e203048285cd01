#ifndef CONCLAVE_COMMON_NETWORK_TLS_PRIVATE_KEY_H_
#define CONCLAVE_COMMON_NETWORK_TLS_PRIVATE_KEY_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

struct evp_pkey_st;

namespace conclave {

// The key of a certificate. Copies share it. Thread-safe.
class PrivateKey {
 public:
  // Returns a new ECDSA P-256 key.
  static PrivateKey Generate();
  // Returns INVALID_CONFIG, with `path` in the message, unless `pem` has a key without a password.
  static absl::StatusOr<PrivateKey> Parse(std::string_view pem, const std::string& path);

  std::string ToPem() const;
  evp_pkey_st* native() const { return key_.get(); }

 private:
  explicit PrivateKey(evp_pkey_st* key);

  std::shared_ptr<evp_pkey_st> key_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_PRIVATE_KEY_H_
