#include "common/node/security/file_key_source.h"

#include <glog/logging.h>

#include <fstream>
#include <sstream>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"

namespace conclave::security {
namespace {

// Passes the file to `verifier` if its text differs from `current`, which it then replaces.
absl::Status ReadKeys(const std::string& path, TokenVerifier& verifier, std::string& current) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  absl::Status loaded;
  if (!file.is_open()) {
    loaded = absl::NotFoundError("the file is missing or cannot be read");
  } else if (current.empty() || text.str() != current) {
    loaded = verifier.SetKeys(text.str());
    LOG_IF(INFO, loaded.ok()) << "loaded the keys of the OIDC provider from " << path;
  }
  if (!loaded.ok()) {
    return MakeError(v1::INVALID_CONFIG, "cannot use oidc.keys.file ", path, ": ",
                     loaded.message());
  }
  current = text.str();
  return absl::OkStatus();
}

}  // namespace

absl::Status FileKeySource::Start() { return ReadKeys(path_, verifier_, loaded_); }

void FileKeySource::Poll() {
  const absl::Status loaded = ReadKeys(path_, verifier_, loaded_);
  const MutexLock lock(mutex_);
  LOG_IF(ERROR, !loaded.ok() && loaded != problem_)
      << loaded.message() << ". The node keeps the earlier keys";
  problem_ = loaded;
}

void FileKeySource::Describe(v1::NodeSecurity& security) const {
  const MutexLock lock(mutex_);
  if (!problem_.ok()) security.add_file_problems(ToValidUtf8(std::string(problem_.message())));
}

}  // namespace conclave::security
