#ifndef CONCLAVE_TOOLS_CLUSTER_PRIVATE_FILE_H_
#define CONCLAVE_TOOLS_CLUSTER_PRIVATE_FILE_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace conclave::tools {

// Creates a file that only its owner can read. Fails if the file exists.
absl::Status CreatePrivateFile(const std::string& path, const std::string& text);

// Creates such a file with a random password of 128 bits, and returns the password.
absl::StatusOr<std::string> CreatePasswordFile(const std::string& path);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_PRIVATE_FILE_H_
