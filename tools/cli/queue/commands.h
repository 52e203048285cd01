#ifndef CONCLAVE_TOOLS_CLI_QUEUE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_QUEUE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'conclave queue'. A queue is a share group; the cluster stores nothing else for it.
void AddQueueCommands(Command& app, const Globals& globals, Run& run);

void AddQueueCreateCommand(Command& queue, const Globals& globals, Run& run);
void AddQueueWorkCommand(Command& queue, const Globals& globals, Run& run);
void AddQueueDeleteCommand(Command& queue, const Globals& globals, Run& run);
void AddDeadLettersCommand(Command& queue, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUEUE_COMMANDS_H_
