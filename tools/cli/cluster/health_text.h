#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_HEALTH_TEXT_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_HEALTH_TEXT_H_

#include <string>

#include "conclave/v1/health.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// Returns the name of the enum value without its prefix, in lower case, such as
// "partitions_offline". JSON output uses these names.
std::string ProblemName(v1::HealthProblem problem);

// Returns the health of a partition as one or a few words, such as "offline"; "ok" if it has no
// problem. The text does not say whether an under-replicated partition still has more in-sync
// replicas than it needs.
std::string PartitionHealthText(v1::HealthProblem problem);

// Returns the partitions as text, such as "orders 0-3 7, payments 1". Names at most ten topics, and
// then says how many more there are.
std::string PartitionsText(const v1::HealthFinding& finding);

// Returns a problem that the health check found as a paragraph that ends with a line break: what
// does not work, then the partitions, the cause and the next step, each on its own line.
std::string FindingText(const v1::HealthFinding& finding);

// Returns a finding as JSON.
Json FindingJson(const v1::HealthFinding& finding);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_HEALTH_TEXT_H_
