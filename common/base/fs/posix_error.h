#ifndef CONCLAVE_COMMON_BASE_FS_POSIX_ERROR_H_
#define CONCLAVE_COMMON_BASE_FS_POSIX_ERROR_H_

#include <string>

#include "absl/status/status.h"

// Converts the errno of a failed system call into an error of FileSystem. `operation` names the
// failed operation, such as "append to".
namespace conclave {

absl::Status IoError(const char* operation, const std::string& path, int error);

// Returns the error of a failed sync. Its code is always STORAGE_ERROR, even if the disk is full,
// because the data is not durable and a retry could report success without writing the data.
absl::Status SyncError(const char* operation, const std::string& path, int error);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_POSIX_ERROR_H_
