#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_DIRECTORY_TEXT_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_DIRECTORY_TEXT_H_

#include <string>
#include <vector>

#include "conclave/v1/health.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// The headings of the table of a broker's data directories.
std::vector<std::string> DirectoryHeadings();

// Returns a directory as a table row that matches DirectoryHeadings(). A value that the broker does
// not know is "-". `decommission` is added to the state unless it is empty.
std::vector<std::string> DirectoryRow(const v1::DirectoryDescription& directory,
                                      const std::string& decommission = "");

// Returns a directory as JSON. A value that the broker does not know is null.
Json DirectoryJson(const v1::DirectoryDescription& directory);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_DIRECTORY_TEXT_H_
