#ifndef CONCLAVE_TOOLS_CLI_LINK_LOGIN_LOGIN_FILE_H_
#define CONCLAVE_TOOLS_CLI_LINK_LOGIN_LOGIN_FILE_H_

#include <string>

#include "absl/status/statusor.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::tools {

// Returns the login that a properties file of the Java client or of librdkafka describes. It reads
// the key stores that the file names, and ignores settings that do not concern the login. The error
// INVALID_CONFIG contains no secret.
absl::StatusOr<v1::LinkLogin> ReadLoginFile(const std::string& path);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_LOGIN_LOGIN_FILE_H_
