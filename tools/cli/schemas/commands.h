#ifndef CONCLAVE_TOOLS_CLI_SCHEMAS_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_SCHEMAS_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// The name of the hidden command with which the program starts itself to decode records.
inline constexpr char kDecoderCommand[] = "schema-decoder";

void AddDecoderCommand(Command& root, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SCHEMAS_COMMANDS_H_
