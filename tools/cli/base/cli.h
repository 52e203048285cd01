#ifndef CONCLAVE_TOOLS_CLI_BASE_CLI_H_
#define CONCLAVE_TOOLS_CLI_BASE_CLI_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// The exit codes of all commands.
enum ExitCode : int {
  kDone = 0,
  // The cluster refused the request, or the command failed.
  kRefused = 1,
  kWrongUsage = 2,
  // No node could serve the request, or the timeout passed before the command was complete.
  kUnreachable = 3,
};

// The options that all commands have. The parser sets them before a command runs.
struct Globals {
  std::string bootstrap;
  std::string client_config;
  std::string output = "table";
  int timeout_seconds = 30;
  // True if the command line has --timeout.
  bool timeout_given = false;

  bool json() const { return output == "json"; }
};

// Runs the command that the parser found, and returns the exit code. Set by the parser callback of
// the command.
using Run = std::function<int()>;

// A command of the program, or a group of commands such as 'topic'; see command_line.h. Functions
// such as AddTopicCommands() add commands to it. Their arguments `globals` and `run` must outlive
// the Command.
class Command;

// --- Output

// Must be called before anything is written to std::cout. Write errors are detected from then on.
void StartOutput();
// Must be called at the end of the program. Flushes stdout and returns `exit_code`. If the command
// was successful but its output could not be written completely, reports that and returns kRefused.
// It is no error if the reader of a pipe has closed it.
int FinishOutput(int exit_code);

// Prints a table whose columns are as wide as their contents. This function, PrintJson() and
// Report() escape control characters.
void PrintTable(const std::vector<std::string>& headings,
                const std::vector<std::vector<std::string>>& cells);
void PrintJson(const Json& json);
// Prints an error on stderr with its code and message. Returns the exit code for the error.
int Report(const absl::Status& status);
int ExitCodeFor(const absl::Status& status);

// Returns the text form of a 16-byte id; empty if the id is all zeros or has another length.
std::string IdText(const std::string& bytes);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_CLI_H_
