#ifndef CONCLAVE_TOOLS_CLI_CONFIG_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_CONFIG_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'config' to the program.
void AddConfigCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONFIG_COMMANDS_H_
