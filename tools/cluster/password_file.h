#ifndef CONCLAVE_TOOLS_CLUSTER_PASSWORD_FILE_H_
#define CONCLAVE_TOOLS_CLUSTER_PASSWORD_FILE_H_

#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

// Writes a random password of 128 bits to a new file that only its owner can read, and returns the
// password. Fails if the file exists.
absl::StatusOr<std::string> CreatePasswordFile(const std::string& path);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_PASSWORD_FILE_H_
