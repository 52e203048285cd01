#ifndef CONCLAVE_TOOLS_CLI_BASE_HELP_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BASE_HELP_TEXT_H_

#include <cstddef>
#include <string>
#include <vector>

#include "tools/cli/base/command_description.h"

namespace conclave::tools {

inline constexpr size_t kHelpColumns = 100;

// Returns the help of a command or of a group. `full_name` is a text such as "conclave topic list".
// The help ends with the names in `global_options`.
std::string HelpText(const CommandDescription& command, const std::string& full_name,
                     const std::vector<std::string>& global_options);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_HELP_TEXT_H_
