#ifndef CONCLAVE_TOOLS_CLI_STORAGE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_STORAGE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// These functions add the command groups 'storage' and 'dump' to the program.
void AddStorageCommands(Command& app, const Globals& globals, Run& run);
void AddDumpCommands(Command& app, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_STORAGE_COMMANDS_H_
