#include "client/config/secret_file.h"

#include <glog/logging.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include "common/base/error/error.h"

namespace conclave::client {
namespace {

constexpr size_t kMaxSecretBytes = 16 << 10;

bool IsRegularFile(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

}  // namespace

absl::StatusOr<std::string> ReadSecret(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string secret(kMaxSecretBytes + 1, '\0');
  if (file.is_open()) file.read(secret.data(), static_cast<std::streamsize>(secret.size()));
  if (!file.is_open() || file.bad()) {
    return MakeError(v1::INVALID_CONFIG, "cannot read ", path, ": ", std::strerror(errno));
  }
  secret.resize(static_cast<size_t>(file.gcount()));
  const bool is_too_long = secret.size() > kMaxSecretBytes;
  secret.erase(secret.find_last_not_of("\r\n") + 1);
  if (secret.empty() || is_too_long || secret.find('\n') != std::string::npos) {
    return MakeError(v1::INVALID_CONFIG, path,
                     " must contain one line with the password or the token, "
                     "of at most 16 KiB");
  }
  return secret;
}

void WarnIfOthersCanRead(const std::string& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return;
  if ((status.st_mode & S_IROTH) == 0) return;
  static auto* const mutex = new Mutex;
  static auto* const reported = new std::set<std::string>;
  const MutexLock lock(*mutex);
  LOG_IF(WARNING, reported->insert(path).second)
      << "all users of this machine can read the secret in " << path << "; run 'chmod 600 " << path
      << "'";
}

SecretFile::SecretFile(std::string path, std::string secret)
    : path_(std::move(path)), secret_(std::move(secret)) {}

std::string SecretFile::Get() {
  const MutexLock lock(mutex_);
  // A pipe can be read only once, and a second attempt could block.
  if (!IsRegularFile(path_)) return secret_;
  auto secret = ReadSecret(path_);
  LOG_IF(WARNING, !secret.ok() && !has_warned_)
      << secret.status().message() << "; the client continues with the previous contents";
  has_warned_ = !secret.ok();
  if (secret.ok()) secret_ = *std::move(secret);
  return secret_;
}

}  // namespace conclave::client
