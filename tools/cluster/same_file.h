#ifndef CONCLAVE_TOOLS_CLUSTER_SAME_FILE_H_
#define CONCLAVE_TOOLS_CLUSTER_SAME_FILE_H_

#include <filesystem>
#include <string>
#include <system_error>

namespace conclave::tools {

// Returns true if both paths lead to the same file or directory.
inline bool IsSameFile(const std::string& a, const std::string& b) {
  // Compares devices and inodes, so symbolic links and other mounts of a directory make no
  // difference. If a path does not exist, the result is false.
  std::error_code ignored;
  return std::filesystem::equivalent(a, b, ignored);
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_SAME_FILE_H_
