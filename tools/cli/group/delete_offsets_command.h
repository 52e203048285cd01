#ifndef CONCLAVE_TOOLS_CLI_GROUP_DELETE_OFFSETS_COMMAND_H_
#define CONCLAVE_TOOLS_CLI_GROUP_DELETE_OFFSETS_COMMAND_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'delete' to the group `offsets`.
void AddDeleteOffsets(Command& offsets, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_GROUP_DELETE_OFFSETS_COMMAND_H_
