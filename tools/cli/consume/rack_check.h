#ifndef CONCLAVE_TOOLS_CLI_CONSUME_RACK_CHECK_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_RACK_CHECK_H_

#include <set>
#include <string>

#include "tools/cli/base/cli.h"

namespace conclave::tools {

// Returns a warning if `rack` is not one of `racks`; otherwise an empty text.
std::string UnknownRackWarning(const std::string& rack, const std::set<std::string>& racks);

// Prints UnknownRackWarning() on stderr if no active broker is in `rack`. Prints nothing if no
// broker answers within two seconds.
void WarnIfRackIsUnknown(const Globals& globals, const std::string& rack);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_RACK_CHECK_H_
