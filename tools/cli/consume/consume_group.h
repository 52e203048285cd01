#ifndef CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_GROUP_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_GROUP_H_

#include "tools/cli/base/cli.h"
#include "tools/cli/consume/consume_arguments.h"

namespace conclave::tools {

// Prints records as a member of a consumer group and commits their offsets, also those of records
// that the filter leaves out. Ends as the options say, after SIGINT or SIGTERM, or after an error;
// then the member leaves the group. Returns the exit code.
int ConsumeAsMember(const Globals& globals, const ConsumeArguments& arguments);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_GROUP_H_
