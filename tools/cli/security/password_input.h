#ifndef CONCLAVE_TOOLS_CLI_SECURITY_PASSWORD_INPUT_H_
#define CONCLAVE_TOOLS_CLI_SECURITY_PASSWORD_INPUT_H_

#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

// Reads a new password from `fd`. If that is a terminal, asks twice on stderr and does not show
// what the user types. Otherwise reads the first line. Errors are INVALID_REQUEST.
absl::StatusOr<std::string> AskForPassword(int fd);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SECURITY_PASSWORD_INPUT_H_
