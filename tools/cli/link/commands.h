#ifndef CONCLAVE_TOOLS_CLI_LINK_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_LINK_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

void AddLinkCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_COMMANDS_H_
