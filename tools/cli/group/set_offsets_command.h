#ifndef CONCLAVE_TOOLS_CLI_GROUP_SET_OFFSETS_COMMAND_H_
#define CONCLAVE_TOOLS_CLI_GROUP_SET_OFFSETS_COMMAND_H_

#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Adds the command 'set' to the group `offsets`.
void AddSetOffsets(Command& offsets, const Globals& globals, Run& run);

// Adds the hidden 'group reset-offsets', which users of Kafka try first.
void AddResetOffsets(Command& group, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_GROUP_SET_OFFSETS_COMMAND_H_
