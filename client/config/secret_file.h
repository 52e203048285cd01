#ifndef CONCLAVE_CLIENT_CONFIG_SECRET_FILE_H_
#define CONCLAVE_CLIENT_CONFIG_SECRET_FILE_H_

#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "common/base/executor/mutex.h"

namespace conclave::client {

// Returns the password or token in a file: its only line, without the line break. The error
// INVALID_CONFIG never contains a part of the secret.
absl::StatusOr<std::string> ReadSecret(const std::string& path);

// Logs a warning if all users of the machine may read the file, once for each path.
void WarnIfOthersCanRead(const std::string& path);

// A file with a password or a token that may be replaced while the client runs. Thread-safe.
class SecretFile {
 public:
  // `secret` is the result of ReadSecret(path).
  SecretFile(std::string path, std::string secret);

  // Reads the file. Returns the last good secret if that fails, for example while another program
  // writes the file.
  std::string Get();

 private:
  const std::string path_;
  Mutex mutex_;
  std::string secret_ ABSL_GUARDED_BY(mutex_);
  bool has_warned_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONFIG_SECRET_FILE_H_
