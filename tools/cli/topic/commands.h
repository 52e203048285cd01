#ifndef CONCLAVE_TOOLS_CLI_TOPIC_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the command group 'topic' to the program.
void AddTopicCommands(Command& app, const Globals& globals, Run& run);

// These functions add 'list', 'describe', 'alter', 'delete', 'undelete', 'elect-leader' and
// 'reassign' to the group `topic`.
void AddTopicListCommand(Command& topic, const Globals& globals, Run& run);
void AddTopicDescribeCommand(Command& topic, const Globals& globals, Run& run);
void AddTopicAlterCommand(Command& topic, const Globals& globals, Run& run);
void AddTopicDeleteCommand(Command& topic, const Globals& globals, Run& run);
void AddTopicUndeleteCommand(Command& topic, const Globals& globals, Run& run);
void AddElectLeaderCommand(Command& topic, const Globals& globals, Run& run);
void AddReassignCommand(Command& topic, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_COMMANDS_H_
