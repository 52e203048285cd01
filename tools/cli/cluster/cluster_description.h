#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_CLUSTER_DESCRIPTION_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_CLUSTER_DESCRIPTION_H_

#include "tools/cli/base/cli.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// Prints the nodes of a local cluster, and how clients reach it, as text or as JSON.
void ShowCluster(const Globals& globals, const LocalCluster& cluster);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_CLUSTER_DESCRIPTION_H_
