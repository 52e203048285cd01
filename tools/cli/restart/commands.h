#ifndef CONCLAVE_TOOLS_CLI_RESTART_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_RESTART_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'rolling-restart' to the group `cluster`.
void AddRollingRestartCommand(Command& cluster, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_COMMANDS_H_
