#ifndef CONCLAVE_TOOLS_CLI_COMPLETION_COMPLETION_SCRIPT_H_
#define CONCLAVE_TOOLS_CLI_COMPLETION_COMPLETION_SCRIPT_H_

#include <string>

#include "tools/cli/base/command_description.h"

namespace conclave::tools {

enum class Shell { kBash, kZsh };

// The hidden command that the scripts call to list the names of topics or groups.
inline constexpr char kListNamesCommand[] = "list-names";

// Returns a script that completes the program's command line in a shell. It contains the commands,
// the options and the fixed values in `program`. The script runs the program to get the names of
// topics and groups.
std::string CompletionScript(const CommandDescription& program, Shell shell);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_COMPLETION_COMPLETION_SCRIPT_H_
