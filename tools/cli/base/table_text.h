#ifndef CONCLAVE_TOOLS_CLI_BASE_TABLE_TEXT_H_
#define CONCLAVE_TOOLS_CLI_BASE_TABLE_TEXT_H_

#include <string>
#include <vector>

namespace conclave::tools {

// Returns the lines of a table whose columns are as wide as their contents. Escapes control
// characters in the cells. No row may have more cells than there are headings.
std::string TableText(const std::vector<std::string>& headings,
                      const std::vector<std::vector<std::string>>& cells);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_TABLE_TEXT_H_
