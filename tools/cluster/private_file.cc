#include "tools/cluster/private_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::tools {

absl::Status CreatePrivateFile(const std::string& path, const std::string& text) {
  const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (fd < 0) {
    return MakeError(v1::INVALID_REQUEST,
                     absl::StrCat("cannot create ", path, ": ", std::strerror(errno)));
  }
  // A short write sets no error code. It means that the disk is full.
  errno = ENOSPC;
  const bool is_written =
      write(fd, text.data(), text.size()) == static_cast<ssize_t>(text.size()) && fsync(fd) == 0;
  const int error = errno;
  close(fd);
  if (is_written) return absl::OkStatus();
  unlink(path.c_str());
  return MakeError(v1::STORAGE_ERROR,
                   absl::StrCat("cannot write ", path, ": ", std::strerror(error)));
}

absl::StatusOr<std::string> CreatePasswordFile(const std::string& path) {
  // Hexadecimal digits need no quoting in any configuration file.
  std::string password = absl::BytesToHexString(security::SecretRandomBytes(16));
  RETURN_IF_ERROR(CreatePrivateFile(path, password + "\n"));
  return password;
}

}  // namespace conclave::tools
