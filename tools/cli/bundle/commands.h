#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds 'bundle' to the group `cluster`.
void AddBundleCommand(Command& cluster, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_COMMANDS_H_
