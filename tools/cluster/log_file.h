#ifndef CONCLAVE_TOOLS_CLUSTER_LOG_FILE_H_
#define CONCLAVE_TOOLS_CLUSTER_LOG_FILE_H_

#include <string>

#include "common/base/fs/file_system.h"

namespace conclave::tools {

// Returns the last lines of a process's log, for error messages; empty if it cannot be read.
std::string EndOfLog(FileSystem& fs, const std::string& path);

// Returns the last message in a process's log, which usually says why the process ended.
std::string LastLogMessage(FileSystem& fs, const std::string& path);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_LOG_FILE_H_
