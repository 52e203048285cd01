#ifndef CONCLAVE_TOOLS_CLI_BASE_SHELL_H_
#define CONCLAVE_TOOLS_CLI_BASE_SHELL_H_

#include <sys/types.h>
#include <unistd.h>

#include <map>
#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

struct ShellOptions {
  // The shell gets these variables in addition to the environment of this process.
  std::map<std::string, std::string> variables = {};
  // The file descriptors that become the shell's stdin, stdout and stderr.
  int input = STDIN_FILENO;
  int output = STDOUT_FILENO;
  int errors = STDERR_FILENO;
  bool only_checks_syntax = false;
  // If true, the shell leads a new process group, so that its signals do not reach this process.
  bool has_own_group = false;
};

// Starts a command with /bin/sh. The caller must wait for the process. Thread-safe.
absl::StatusOr<pid_t> SpawnShell(const std::string& command, const ShellOptions& options);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_SHELL_H_
