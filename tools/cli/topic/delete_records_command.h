#ifndef CONCLAVE_TOOLS_CLI_TOPIC_DELETE_RECORDS_COMMAND_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_DELETE_RECORDS_COMMAND_H_

#include "tools/cli/base/cli.h"
#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Adds the command 'delete-records' to the group `topic`.
void AddDeleteRecords(Command& topic, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_DELETE_RECORDS_COMMAND_H_
