#ifndef CONCLAVE_COMMON_NODE_SECURITY_ISSUER_KEY_SOURCE_H_
#define CONCLAVE_COMMON_NODE_SECURITY_ISSUER_KEY_SOURCE_H_

#include <memory>
#include <string>
#include <utility>

#include "common/base/executor/mutex.h"
#include "common/network/http_client/http_client.h"
#include "common/node/security/key_source.h"
#include "common/security/oidc/provider_keys.h"

namespace conclave::security {

// Fetches the keys through the URL of the issuer. It keeps a copy in the data directory, so that a
// node can restart during an outage of the provider. The start never waits for the provider.
class IssuerKeySource : public KeySource {
 public:
  // Returns the error that Start() would return.
  static absl::Status Check(const OidcConfig& config);

  // `clock` must outlive this object.
  IssuerKeySource(const OidcConfig& config, const std::string& data_dir,
                  std::unique_ptr<HttpClient> http, const Clock& clock)
      : config_(config),
        path_(data_dir + "/oidc-keys"),
        keys_(config, *http, clock),
        http_(std::move(http)) {}

  absl::Status Start() override;
  void Poll() override;
  const TokenVerifier& verifier() const override { return keys_.verifier(); }
  void Describe(v1::NodeSecurity& security) const override;

 private:
  const OidcConfig config_;
  const std::string path_;
  ProviderKeys keys_;
  // The client is destroyed first, because its callbacks use `keys_`.
  const std::unique_ptr<HttpClient> http_;
  bool was_failing_ = false;
  mutable Mutex mutex_;
  absl::Status write_problem_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_NODE_SECURITY_ISSUER_KEY_SOURCE_H_
