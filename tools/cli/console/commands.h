#ifndef CONCLAVE_TOOLS_CLI_CONSOLE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_CONSOLE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'conclave console'.
void AddConsoleCommand(Command& root, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSOLE_COMMANDS_H_
