#ifndef CONCLAVE_COMMON_BASE_FS_PRIVATE_FILES_H_
#define CONCLAVE_COMMON_BASE_FS_PRIVATE_FILES_H_

#include <string>

namespace conclave {

// These functions protect records and the hashes of passwords from the accounts of a machine that
// are neither the owner of the files nor in their group.

// Removes the permissions of other accounts from `directory`. Logs a warning if that fails.
void CloseToOthers(const std::string& directory);

// Sets the umask, so that other accounts cannot use the files and directories that this process
// creates from now on.
void CloseNewFilesToOthers();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_PRIVATE_FILES_H_
