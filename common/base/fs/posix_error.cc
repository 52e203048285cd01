#include "common/base/fs/posix_error.h"

#include <cerrno>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave {

absl::Status IoError(const char* operation, const std::string& path, int error) {
  const std::string text = absl::StrCat(operation, " ", path, ": ", std::strerror(error));
  if (error == ENOENT) return absl::NotFoundError(text);
  if (error == ENOSPC || error == EDQUOT) {
    return MakeError(v1::OUT_OF_RESOURCES, text, "; make room");
  }
  if (error == EMFILE || error == ENFILE) {
    return MakeError(v1::OUT_OF_RESOURCES, text, "; raise the limit of open files (ulimit -n)");
  }
  return MakeError(v1::STORAGE_ERROR, text);
}

absl::Status SyncError(const char* operation, const std::string& path, int error) {
  return MakeError(v1::STORAGE_ERROR, operation, " ", path, ": ", std::strerror(error));
}

}  // namespace conclave
