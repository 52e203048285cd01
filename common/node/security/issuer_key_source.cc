#include "common/node/security/issuer_key_source.h"

#include <glog/logging.h>

#include "common/base/bytes/utf8.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/pem_file.h"

namespace conclave::security {

absl::Status IssuerKeySource::Check(const OidcConfig& config) {
  RETURN_IF_ERROR(CheckIssuerUrl(config.issuer));
  return config.ca_file.empty() ? absl::OkStatus() : Certificate::ReadAll(config.ca_file).status();
}

absl::Status IssuerKeySource::Start() {
  RETURN_IF_ERROR(Check(config_));
  if (FileExists(path_)) {
    const auto snapshot = ReadPemFile(path_);
    const absl::Status restored = snapshot.ok() ? keys_.Restore(*snapshot) : snapshot.status();
    LOG_IF(WARNING, !restored.ok())
        << "the node accepts no tokens until the OIDC provider answers, because it cannot use "
        << path_ << ": " << restored.message();
  }
  keys_.Poll();
  return absl::OkStatus();
}

void IssuerKeySource::Poll() {
  keys_.Poll();
  const absl::Status problem = keys_.problem();
  LOG_IF(WARNING, !problem.ok() && !was_failing_)
      << problem.message() << ". The node keeps trying; see 'conclave cluster health'";
  LOG_IF(INFO, problem.ok() && was_failing_)
      << "fetched the keys of " << config_.issuer << " again";
  was_failing_ = !problem.ok();
  const auto snapshot = keys_.TakeSnapshot();
  if (!snapshot) return;
  const absl::Status written = WritePemFiles({{path_, *snapshot}}, ExistingFile::kReplace);
  const MutexLock lock(mutex_);
  LOG_IF(ERROR, !written.ok() && write_problem_.ok()) << written.message();
  write_problem_ = written;
}

void IssuerKeySource::Describe(v1::NodeSecurity& security) const {
  security.set_oidc_problem(ToValidUtf8(std::string(keys_.problem().message())));
  security.set_oidc_keys_remaining_seconds(keys_.RemainingTime().milliseconds() / 1000);
  const MutexLock lock(mutex_);
  if (!write_problem_.ok())
    security.add_file_problems(ToValidUtf8(std::string(write_problem_.message())));
}

}  // namespace conclave::security
