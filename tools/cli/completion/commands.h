#ifndef CONCLAVE_TOOLS_CLI_COMPLETION_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_COMPLETION_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command 'completion', which describes all commands that `app` has when it runs.
void AddCompletionCommand(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_COMPLETION_COMMANDS_H_
