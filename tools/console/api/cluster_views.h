#ifndef CONCLAVE_TOOLS_CONSOLE_API_CLUSTER_VIEWS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_CLUSTER_VIEWS_H_

#include "absl/status/statusor.h"
#include "conclave/console/console.pb.h"
#include "tools/console/api/cluster_connection.h"

namespace conclave::tools::console {

// These functions condense the answers of many brokers, so that the page receives little data even
// from a large cluster. console.proto describes their results.

absl::StatusOr<v1::console::Placement> GetPlacement(ClusterConnection& cluster,
                                                    const v1::console::PlacementRequest& request);

absl::StatusOr<v1::console::BrokerStates> GetBrokerStates(ClusterConnection& cluster,
                                                          const v1::console::Empty& request);

absl::StatusOr<v1::console::TopicUsages> GetTopicUsage(
    ClusterConnection& cluster, const v1::console::TopicUsageRequest& request);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_CLUSTER_VIEWS_H_
