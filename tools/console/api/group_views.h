#ifndef CONCLAVE_TOOLS_CONSOLE_API_GROUP_VIEWS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_GROUP_VIEWS_H_

#include "absl/status/statusor.h"
#include "conclave/console/console.pb.h"
#include "tools/console/api/cluster_connection.h"

namespace conclave::tools::console {

// These functions join the offsets of groups with the bounds of the logs. console.proto describes
// their results.

absl::StatusOr<v1::console::GroupSummaries> ListGroupSummaries(ClusterConnection& cluster,
                                                               const v1::console::Empty& request);

// Returns the details and the lag of one group. Looks up the time lag only for the 1,000 partitions
// with the greatest offset lag, because each lookup reads from the disk.
absl::StatusOr<v1::console::GroupDetails> GetGroupDetails(ClusterConnection& cluster,
                                                          const v1::console::GroupRequest& request);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_GROUP_VIEWS_H_
