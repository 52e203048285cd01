#ifndef CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_PARTITIONS_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_PARTITIONS_H_

#include "tools/cli/base/cli.h"
#include "tools/cli/consume/consume_arguments.h"

namespace conclave::tools {

// Prints the records of partitions without a consumer group. Ends as the options say, after SIGINT
// or SIGTERM, or if nothing can be read any more. Returns the exit code.
int ConsumePartitions(const Globals& globals, const ConsumeArguments& arguments);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_CONSUME_PARTITIONS_H_
