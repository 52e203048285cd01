#ifndef CONCLAVE_TOOLS_CLI_TOPIC_ELECT_ALL_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_ELECT_ALL_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Elects the preferred leaders of all topics. Prints the partitions whose leader changed or could
// not be elected, and then the totals. Returns the exit code.
int ElectAllPreferredLeaders(const Globals& globals);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_ELECT_ALL_H_
