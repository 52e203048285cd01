#include "common/base/fs/private_files.h"

#include <sys/stat.h>

#include <cerrno>
#include <cstring>

#include "glog/logging.h"

namespace conclave {

void CloseToOthers(const std::string& directory) {
  struct stat state = {};
  if (stat(directory.c_str(), &state) == 0 &&
      ((state.st_mode & S_IRWXO) == 0 || chmod(directory.c_str(), state.st_mode & 07770) == 0))
    return;
  const int error = errno;
  LOG(WARNING) << "other users of this machine may be able to read " << directory
               << ", because its permissions cannot be changed: " << std::strerror(error);
}

void CloseNewFilesToOthers() { umask(umask(S_IRWXG | S_IRWXO) | S_IRWXO); }

}  // namespace conclave
