#ifndef CONCLAVE_TOOLS_CLI_STORAGE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_STORAGE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// These functions add the commands for data directories to the existing group 'node', and add the
// group 'dump'.
void AddStorageCommands(Command& app, const Globals& globals, Run& run);
void AddDumpCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_STORAGE_COMMANDS_H_
