#ifndef CONCLAVE_TOOLS_CLI_SHARE_REDRIVE_COMMAND_H_
#define CONCLAVE_TOOLS_CLI_SHARE_REDRIVE_COMMAND_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'redrive' to the command group `group`.
void AddRedriveCommand(Command& group, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SHARE_REDRIVE_COMMAND_H_
