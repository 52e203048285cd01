#ifndef CONCLAVE_TOOLS_CONSOLE_API_RESET_OFFSETS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_RESET_OFFSETS_H_

#include <string>

#include "tools/console/api/cluster_connection.h"

namespace conclave::tools::console {

// Returns a ListOffsetsResponse in JSON, in which each result has the offset that a reset would
// commit. planReset() in page/groups/reset_plan.ts writes the request.
absl::StatusOr<std::string> ListResetOffsets(ClusterConnection& cluster, const std::string& json);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_RESET_OFFSETS_H_
