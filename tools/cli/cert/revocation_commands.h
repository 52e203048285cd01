#ifndef CONCLAVE_TOOLS_CLI_CERT_REVOCATION_COMMANDS_H_
#define CONCLAVE_TOOLS_CLI_CERT_REVOCATION_COMMANDS_H_

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Adds the commands 'revoke' and 'revoked' to the group 'cert'.
void AddRevocationCommands(Command& group, const Globals& globals, Run& run);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CERT_REVOCATION_COMMANDS_H_
