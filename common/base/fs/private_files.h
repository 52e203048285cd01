#ifndef CONCLAVE_COMMON_BASE_FS_PRIVATE_FILES_H_
#define CONCLAVE_COMMON_BASE_FS_PRIVATE_FILES_H_

#include <string>

namespace conclave {

// These functions remove the Unix permissions for "others", so that other users of the machine
// cannot read records or password hashes.

// Removes the permissions of other accounts from `directory`. Logs a warning if that fails.
void CloseToOthers(const std::string& directory);

// Sets the umask, so that other accounts cannot use the files and directories that this process
// creates from now on.
void CloseNewFilesToOthers();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_PRIVATE_FILES_H_
