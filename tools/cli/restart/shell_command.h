#ifndef CONCLAVE_TOOLS_CLI_RESTART_SHELL_COMMAND_H_
#define CONCLAVE_TOOLS_CLI_RESTART_SHELL_COMMAND_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "common/base/types/time.h"

namespace conclave::tools {

// Runs a command with /bin/sh and waits for it. The command gets `variables` in addition to the
// environment of this process. Its stdout goes to stderr, so that it cannot disturb JSON output. It
// can use the terminal, for example to ask for a password.
//
// Fails unless the command exits with 0. After `timeout`, kills the shell and returns
// REQUEST_TIMED_OUT; programs that the shell has started may continue.
absl::Status RunShellCommand(const std::string& command,
                             const std::map<std::string, std::string>& variables, Duration timeout);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_SHELL_COMMAND_H_
