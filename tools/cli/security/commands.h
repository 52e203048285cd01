#ifndef CONCLAVE_TOOLS_CLI_SECURITY_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_SECURITY_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// These functions add the command groups 'user', 'acl' and 'quota' to the program.
void AddUserCommands(Command& app, const Globals& globals, Run& run);
void AddAclCommands(Command& app, const Globals& globals, Run& run);
void AddQuotaCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SECURITY_COMMANDS_H_
