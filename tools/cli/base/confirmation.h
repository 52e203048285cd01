#ifndef CONCLAVE_TOOLS_CLI_BASE_CONFIRMATION_H_
#define CONCLAVE_TOOLS_CLI_BASE_CONFIRMATION_H_

namespace conclave::tools {

// Asks on stderr, and returns true if the next line of stdin is "yes".
bool AskForConfirmation();

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_CONFIRMATION_H_
