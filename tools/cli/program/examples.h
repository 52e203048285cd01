#ifndef CONCLAVE_TOOLS_CLI_PROGRAM_EXAMPLES_H_
#define CONCLAVE_TOOLS_CLI_PROGRAM_EXAMPLES_H_

#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Gives each command its examples. A group shows those of its first command.
void AddExamples(Command& root);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PROGRAM_EXAMPLES_H_
