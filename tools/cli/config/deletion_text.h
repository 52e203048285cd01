#ifndef CONCLAVE_TOOLS_CLI_CONFIG_DELETION_TEXT_H_
#define CONCLAVE_TOOLS_CLI_CONFIG_DELETION_TEXT_H_

#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// Returns lines that name the topics that can lose records, grouped by the effect. The result is
// empty if there is no such topic.
std::vector<std::string> DeletionLines(const v1::AlterConfigsResponse& response);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONFIG_DELETION_TEXT_H_
