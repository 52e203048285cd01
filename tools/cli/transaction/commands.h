#ifndef CONCLAVE_TOOLS_CLI_TRANSACTION_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_TRANSACTION_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'transaction' to the program.
void AddTransactionCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TRANSACTION_COMMANDS_H_
