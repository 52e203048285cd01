#ifndef CONCLAVE_TOOLS_CLI_GROUP_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_GROUP_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command groups 'group' and 'offsets' to the program.
void AddGroupCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_GROUP_COMMANDS_H_
