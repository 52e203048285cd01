#ifndef CONCLAVE_TOOLS_CLI_NODE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_NODE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'node' to the program.
void AddNodeCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_NODE_COMMANDS_H_
