#ifndef CONCLAVE_TOOLS_CLI_CLIENTS_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_CLIENTS_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'conclave client' and the hidden 'conclave top'.
void AddClientCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLIENTS_COMMANDS_H_
