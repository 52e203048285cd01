#ifndef CONCLAVE_COMMON_NODE_SECURITY_KEY_SOURCE_H_
#define CONCLAVE_COMMON_NODE_SECURITY_KEY_SOURCE_H_

#include "absl/status/status.h"
#include "common/security/oidc/token_verifier.h"
#include "conclave/v1/health.pb.h"

namespace conclave::security {

// Supplies a node with the keys of the OIDC provider. Only one thread at a time may call Start()
// and Poll(), which use the disk. The other methods are thread-safe.
class KeySource {
 public:
  virtual ~KeySource() = default;

  // Returns an error if the node must not start.
  virtual absl::Status Start() = 0;
  // Looks for new keys. Call it every second.
  virtual void Poll() = 0;

  virtual const TokenVerifier& verifier() const = 0;
  // Adds the current errors in loading the keys to `security`.
  virtual void Describe(v1::NodeSecurity& security) const = 0;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_NODE_SECURITY_KEY_SOURCE_H_
