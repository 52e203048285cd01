#ifndef CONCLAVE_TOOLS_CLI_QUORUM_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_QUORUM_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'quorum' to the program.
void AddQuorumCommands(Command& app, const Globals& globals, Run& run);

// These functions add the commands that change the voters, and those for a lost quorum, to the
// group `quorum`.
void AddVoterCommands(Command& quorum, const Globals& globals, Run& run);
void AddRecoveryCommands(Command& quorum, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUORUM_COMMANDS_H_
