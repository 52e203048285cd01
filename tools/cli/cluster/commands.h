#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_COMMANDS_H_

#include <string>

#include "common/data/identity/identity.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'cluster' to the program. Returns the group, so that other modules can add
// subcommands.
Command& AddClusterCommands(Command& app, const Globals& globals, Run& run);
// Adds the command group 'broker' to the program.
void AddBrokerCommands(Command& app, const Globals& globals, Run& run);

// Adds 'list-stray' and 'delete-stray' to the group `broker`.
void AddStrayCommands(Command& broker, const Globals& globals, Run& run);

// Adds 'health' to the group `cluster`.
void AddHealthCommand(Command& cluster, const Globals& globals, Run& run);
// Adds 'prepare' to the group `cluster`.
void AddPrepareCommand(Command& cluster, const Globals& globals, Run& run);
// Adds 'upgrade' to the group `cluster`.
void AddUpgradeCommand(Command& cluster, const Globals& globals, Run& run);

// These functions add the commands for a local cluster to the group `cluster`.
void AddStartCommand(Command& cluster, const Globals& globals, Run& run);
void AddAddBrokerCommand(Command& cluster, const Globals& globals, Run& run);
// Adds 'status', 'stop', 'kill' and 'restart'.
void AddProcessCommands(Command& cluster, const Globals& globals, Run& run);
// Adds a command with the option --dir, whose value the parser stores in `dir`.
Command* AddLocalCommand(Command& cluster, const char* name, const char* help, std::string& dir);

// Adds 'safe-to-stop' to the group `broker` or `quorum`, for the nodes with this role.
void AddSafeToStopCommand(Command& group, NodeRole role, const Globals& globals, Run& run);

// Adds 'demote' to the group `broker`.
void AddDemoteCommand(Command& broker, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_COMMANDS_H_
