#ifndef CONCLAVE_COMMON_BASE_PROCESS_OPEN_FILES_H_
#define CONCLAVE_COMMON_BASE_PROCESS_OPEN_FILES_H_

#include <cstddef>

#include "absl/status/status.h"

// The limit of open files of the process (RLIMIT_NOFILE). Log files, network connections and gRPC
// share it. Log files and connections each leave some descriptors to the others, so that a process
// never runs out of them completely.
namespace conclave {

// Raises the limit to the maximum that the system allows, and logs the old and the new value. Each
// partition needs several files, and each connection needs one.
void RaiseOpenFilesLimit();

// Returns an error if the limit is too low for a server to work. The error says how many open files
// it needs.
absl::Status CheckOpenFilesLimit();

// Returns true if at least `others` more files can be opened after the new descriptor `fd`. This
// works because the system always assigns the lowest free number.
bool LeavesDescriptors(int fd, int others);

// The number of descriptors that log files and incoming connections must leave free. gRPC itself,
// briefly opened files and outgoing connections to other nodes need them.
inline constexpr int kDescriptorsBesideConnections = 16;

// Returns the number of descriptors that log files may keep open. The log files leave
// kDescriptorsBesideConnections descriptors free, plus a quarter of the limit (32 to 1,024) for
// connections.
size_t MaxLogDescriptors();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROCESS_OPEN_FILES_H_
