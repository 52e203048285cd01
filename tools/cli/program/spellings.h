#ifndef CONCLAVE_TOOLS_CLI_PROGRAM_SPELLINGS_H_
#define CONCLAVE_TOOLS_CLI_PROGRAM_SPELLINGS_H_

#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Gives the commands their hidden names: those of earlier releases, and those that other tools use
// for the same thing.
void AddOtherSpellings(Command& root);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PROGRAM_SPELLINGS_H_
