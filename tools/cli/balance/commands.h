#ifndef CONCLAVE_TOOLS_CLI_BALANCE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_BALANCE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'balance' to the program.
void AddBalanceCommands(Command& app, const Globals& globals, Run& run);

// Adds 'decommission' to the group `broker`.
void AddDecommissionCommand(Command& broker, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BALANCE_COMMANDS_H_
