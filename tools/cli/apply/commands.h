#ifndef CONCLAVE_TOOLS_CLI_APPLY_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_APPLY_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// These functions add the commands 'export' and 'apply' to the program.
void AddExportCommand(Command& app, const Globals& globals, Run& run);
void AddApplyCommand(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_COMMANDS_H_
