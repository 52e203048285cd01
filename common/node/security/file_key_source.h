#ifndef CONCLAVE_COMMON_NODE_SECURITY_FILE_KEY_SOURCE_H_
#define CONCLAVE_COMMON_NODE_SECURITY_FILE_KEY_SOURCE_H_

#include <string>

#include "common/base/executor/mutex.h"
#include "common/node/security/key_source.h"

namespace conclave::security {

// Reads the keys from oidc.keys.file. If a new file is bad, the earlier keys stay.
class FileKeySource : public KeySource {
 public:
  explicit FileKeySource(const OidcConfig& config) : path_(config.keys_file), verifier_(config) {}

  absl::Status Start() override;
  void Poll() override;
  const TokenVerifier& verifier() const override { return verifier_; }
  void Describe(v1::NodeSecurity& security) const override;

 private:
  const std::string path_;
  TokenVerifier verifier_;
  // The contents of the file whose keys are in use.
  std::string loaded_;
  mutable Mutex mutex_;
  absl::Status problem_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_NODE_SECURITY_FILE_KEY_SOURCE_H_
